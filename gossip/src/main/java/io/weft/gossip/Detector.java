package io.weft.gossip;

/**
 * Selects the failure detector's extensions to SWIM (Das, Gupta and Motivala 2002). Production
 * enables all of them; experiments disable some to measure their effect.
 *
 * @param localHealth an unhealthy node probes less often and waits longer (Lifeguard, section IV-A)
 * @param decayingSuspicion the suspicion timeout shrinks with each independent confirmation
 *     (Lifeguard, section IV-B)
 * @param buddy pings and acks to a suspect notify it of the suspicion (Lifeguard, section IV-C)
 * @param witnesses several members probe a suspect, and their agreement shortens the timeout; a
 *     single peer's failure report counts only as a suspicion. A lost link prompts a probe, and a
 *     refused connection then shortens the timeout further
 * @param measuredTimeouts probe timeouts follow each member's measured round-trip time
 * @param restraint flap damping: an unhealthy node that is repeatedly declared failed stops
 *     refuting until it recovers
 */
public record Detector(
    boolean localHealth,
    boolean decayingSuspicion,
    boolean buddy,
    boolean witnesses,
    boolean measuredTimeouts,
    boolean restraint) {
  /** Plain SWIM. */
  public static final Detector SWIM = new Detector(false, false, false, false, false, false);

  /** SWIM with all Lifeguard extensions. */
  public static final Detector LIFEGUARD = new Detector(true, true, true, false, false, false);

  /** All extensions; the default. */
  public static final Detector WEFT = new Detector(true, true, true, true, true, true);
}
