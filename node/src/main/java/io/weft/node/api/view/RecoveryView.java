package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A new era of the registry, begun or about to begin.
 *
 * @param node the name of the host that is its only voter at first
 * @param done whether it has begun
 * @param fromIndex the last entry that is in the state it begins with
 * @param fromTerm the term in which this host's log ends; 0 where the state comes from no log
 * @param fromTime when that state was kept, as in RFC 3339
 * @param backup where the registry was kept that this host had before; null where it had none, or
 *     nothing was done
 * @param formerVoters the names of the other voters by that state
 * @param holdsCaKey whether this host can sign: without it no host can join
 */
public record RecoveryView(
    String node,
    String cluster,
    boolean done,
    long fromIndex,
    long fromTerm,
    String fromTime,
    @Nullable String backup,
    List<String> formerVoters,
    boolean holdsCaKey) {}
