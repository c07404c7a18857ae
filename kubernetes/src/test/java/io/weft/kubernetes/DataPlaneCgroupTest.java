package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The layouts of other distributions; KubernetesTest covers the test machine's own. */
class DataPlaneCgroupTest {
  @TempDir Path root;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0::/ | '' | '' | kubepods.slice/kubepods-burstable.slice/cri-containerd-1.scope",
        "0::/ | '' | kubelet.slice/ | kubelet-kubepods.slice/crio-1.scope",
        "0::/ | unified/ | '' | kubepods/pod1/1",
        "4:cpu,cpuacct:/ | cpu,cpuacct/ | '' | kubepods/pod1/1",
        "1:name=systemd:/ | systemd/ | '' | kubepods.slice:cri-containerd:1"
      })
  void onlyHelpersMoveBesideThePods(String entry, String hierarchy, String parent, String pod)
      throws IOException {
    write("proc/self/cgroup", entry + parent + pod);
    write("proc/7/cmdline", "/usr/bin/weft-policy/sleep\0infinity\0");
    write("proc/8/cmdline", "sleep\0infinity\0");
    write(hierarchy + "cgroup.procs", "");
    write(hierarchy + parent + pod + "/cgroup.procs", "7\n8\n9\n");
    new DataPlaneCgroup(root, root.resolve("proc")).adoptHelpers();
    assertThat(root.resolve(hierarchy + parent + "weft-data-plane/cgroup.procs")).hasContent("7");
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }
}
