package io.weft.hostnet.gateway;

import io.weft.linux.files.StateFiles;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.driver.BridgeFirewall;
import io.weft.vxlan.driver.NatExemptions;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Works in the calling thread's network namespace, and watches iptables only while it has rules.
 */
public final class LinuxForwardingState implements ForwardingState, AutoCloseable {
  private final Path file;
  private final Rules<BridgeFirewall> linkRules;
  private final Rules<BridgeFirewall> bridgeRules;
  private final Rules<NatExemptions> natRules;

  /** Stores the state in a file, which should last until the next boot. */
  public LinuxForwardingState(Path file) {
    this.file = file;
    boolean inherited = Files.exists(file);
    linkRules = new Rules<>(BridgeFirewall::forGateway, BridgeFirewall::close, inherited);
    bridgeRules = new Rules<>(BridgeFirewall::forRoutedBridges, BridgeFirewall::close, inherited);
    natRules = new Rules<>(NatExemptions::new, NatExemptions::close, inherited);
  }

  @Override
  public Optional<List<Sysctl>> load() {
    try {
      return Optional.of(
          Files.readAllLines(file).stream()
              .map(l -> Forwarding.of(l.startsWith("ipv6 "), l.substring(l.indexOf(' ') + 1)))
              .toList());
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + e, e);
    }
  }

  @Override
  public void save(Optional<List<Sysctl>> owned) {
    try {
      if (owned.isEmpty()) {
        Files.deleteIfExists(file);
        return;
      }
      StringBuilder lines = new StringBuilder();
      owned.get().forEach(s -> lines.append((s.ipv6() ? "ipv6 " : "ipv4 ") + s.device() + "\n"));
      StateFiles.replace(file, lines.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot update " + file + ": " + e, e);
    }
  }

  @Override
  public ApplyReport accept(boolean links, List<IpPrefix> subnets, boolean marks) {
    boolean bridges = !subnets.isEmpty();
    return linkRules
        .apply(links, rules -> rules.apply(links))
        .and(bridgeRules.apply(bridges, rules -> rules.apply(bridges, marks)))
        .and(natRules.apply(bridges, rules -> rules.apply(subnets)));
  }

  /** Stops watching iptables, and leaves the rules in place. */
  @Override
  public void close() {
    linkRules.close();
    bridgeRules.close();
    natRules.close();
  }

  private static final class Rules<T> {
    private final Supplier<T> factory;
    private final Consumer<T> closer;
    private @Nullable T firewall;
    private boolean present;

    Rules(Supplier<T> factory, Consumer<T> closer, boolean present) {
      this.factory = factory;
      this.closer = closer;
      this.present = present;
    }

    ApplyReport apply(boolean wanted, Function<T, ApplyReport> update) {
      if (!wanted && !present) {
        return ApplyReport.UNCHANGED;
      }
      firewall = Objects.requireNonNullElseGet(firewall, factory);
      ApplyReport report = update.apply(firewall);
      present = wanted;
      if (!wanted) {
        close();
      }
      return report;
    }

    void close() {
      if (firewall != null) {
        closer.accept(firewall);
        firewall = null;
      }
    }
  }
}
