package io.weft.chaos.containers;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.lab.FrameTap;
import io.weft.linux.netns.NetworkNamespace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Searches the packets that leave containers for a plaintext marker. */
final class ContainerCapture implements LiveCluster.Wire {
  private final byte[] sought;
  private final AtomicLong heard = new AtomicLong();
  private final AtomicLong vxlan = new AtomicLong();
  private final Map<String, Long> found = new ConcurrentHashMap<>();
  private final List<FrameTap> taps = new ArrayList<>();

  /**
   * Starts the capture.
   *
   * @param devices the index of each container's outbound interface, by its network namespace
   */
  ContainerCapture(String text, Map<String, Integer> devices) {
    sought = text.getBytes(StandardCharsets.UTF_8);
    devices.forEach((network, device) -> {
      try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(network))) {
        taps.add(new FrameTap(namespace, frame -> hear(frame, device)));
      }
    });
  }

  private void hear(FrameTap.Frame frame, int device) {
    if (frame.device() == device && frame.outgoing()) {
      heard.addAndGet(frame.isEsp() ? 1 : 0);
      vxlan.addAndGet(frame.isVxlan() ? 1 : 0);
      if (frame.contains(sought)) {
        found.merge(frame.kind(), 1L, Long::sum);
      }
    }
  }

  @Override
  public LiveCluster.Heard end() {
    taps.forEach(FrameTap::close);
    return new LiveCluster.Heard(
        heard.get(),
        vxlan.get(),
        new TreeMap<>(found),
        taps.stream().mapToLong(FrameTap::missed).sum());
  }
}
