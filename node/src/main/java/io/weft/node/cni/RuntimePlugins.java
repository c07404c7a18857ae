package io.weft.node.cni;

import io.weft.node.api.ApiException;
import io.weft.node.control.CoreClient;
import io.weft.node.dns.DnsService;
import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches plugin calls, after the removals that the executable queued while the agent was down.
 */
public final class RuntimePlugins {
  public static final String PATH = "/plugin/v1";
  private static final Logger LOG = LoggerFactory.getLogger(RuntimePlugins.class);

  private final CoreClient calls;
  private final DnsService dns;
  private final Path queue;
  private volatile @Nullable PodHook pods;

  public RuntimePlugins(CoreClient calls, DnsService dns, Path socket) {
    this.calls = calls;
    this.dns = dns;
    queue = Path.of(socket + ".removed");
  }

  public void podHook(PodHook hook) {
    pods = hook;
  }

  /** Call it once the socket accepts calls, so that nothing is queued later. */
  public void start() {
    if (Files.isDirectory(queue)) {
      Thread.startVirtualThread(this::drain);
    }
  }

  public byte[] handle(byte[] body) {
    drain();
    return dispatch(PluginCall.parse(body)).getBytes(StandardCharsets.UTF_8);
  }

  private String dispatch(PluginCall call) {
    Containers containers = new Containers(calls, dns);
    String response =
        call.protocol().equals("netavark")
            ? NetavarkPlugin.run(containers, call)
            : CniPlugin.run(containers, pods, call);
    LOG.debug(
        "event=plugin-call command={} response={}", InputText.excerpt(call.command()), response);
    return response;
  }

  private synchronized void drain() {
    if (!Files.isDirectory(queue)) {
      return;
    }
    try (var files = Files.newDirectoryStream(queue, "*.call")) {
      for (Path file : files) {
        try {
          String response = dispatch(PluginCall.parse(Files.readAllBytes(file)));
          // The core retries a removal itself, and a later replay could hit a restarted container.
          if (!response.equals(PluginCall.success(null))) {
            LOG.warn("event=queued-removal-failed cause={}", response.substring(1));
          }
        } finally {
          Files.delete(file);
        }
      }
    } catch (IOException | ApiException e) {
      LOG.warn("event=queued-removal-failed cause=\"{}\"", e.getMessage());
    }
  }
}
