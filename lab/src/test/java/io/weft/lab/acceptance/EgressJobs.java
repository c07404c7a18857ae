package io.weft.lab.acceptance;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Generates Docker jobs and their DNS records from a seed. Every seed has every layout and every
 * action. Each step has its own name and address, so that no other step's rule can hide an
 * omission.
 */
final class EgressJobs {
  static final String IMAGE = "job";
  static final int MIRROR_PORT = 8080;

  /** Settings for Compose, or else options for {@code docker run}. */
  enum Layout {
    ONE_NETWORK("networks: [front]"),
    TWO_NETWORKS("networks: [front, back]"),
    PUBLISHED("networks: [front, back], ports: ['80']"),
    SIDECAR("network_mode: 'service:pod'"),
    UNLABELLED("--network $BACK"),
    SAME_ADDRESS("--network $BACK --ip $FIXED -l app=$JOB"),
    SAME_GATEWAY_ADDRESS("--network $BACK -p 80 -l app=$JOB");

    private final String settings;

    Layout(String settings) {
      this.settings = settings;
    }

    boolean compose() {
      return !settings.startsWith("--");
    }
  }

  /** In the templates, HOST is the first label of NAME, and ADDRESS is its address. */
  enum Action {
    HTTP("wget -qO- http://NAME", "NAME"),
    BY_ADDRESS("wget -qO- http://ADDRESS", "ADDRESS"),
    SEARCH_DOMAIN("wget -qO- http://HOST", "NAME"),
    CNAME("wget -qO- http://www.NAME", "www.NAME", "cname=www.NAME,NAME"),
    PRIVATE("wget -qO- http://in.NAME", "in.NAME", "host-record=in.NAME,10.200.0.NUMBER"),
    PING("ping -c 1 NAME", "NAME"),
    PING_ADDRESS("ping -c 1 ADDRESS", "ADDRESS"),
    A("nslookup -type=a NAME | grep ADDRESS", "NAME"),
    AAAA(
        "nslookup -type=aaaa v6.NAME | grep db8",
        "v6.NAME",
        "host-record=v6.NAME,2001:db8:100::NUMBER"),
    TXT("nslookup -type=txt NAME | grep token", "NAME", "txt-record=NAME,token"),
    MX("nslookup -type=mx NAME | grep relay", "NAME", "mx-host=NAME,relay.NAME"),
    SRV(
        "nslookup -type=srv _db._tcp.NAME | grep 5432",
        "_db._tcp.NAME",
        "srv-host=_db._tcp.NAME,NAME,5432"),
    PTR(
        "nslookup -type=ptr NUMBER.0.18.198.in-addr.arpa | grep NAME",
        "NUMBER.0.18.198.in-addr.arpa"),
    APT(
        "sh /update apt.NAME",
        "_http._tcp.apt.NAME",
        "srv-host=_http._tcp.apt.NAME,NAME," + MIRROR_PORT);

    private final String command;
    private final String destination;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> records;

    Action(String command, String destination, String... records) {
      this.command = command;
      this.destination = destination;
      this.records = List.of(records);
    }
  }

  /** {@code destination} is the name or address under which an audit would list it. */
  record Step(String id, String command, String destination) {}

  /** {@code stray} is a step that the job takes only after it was observed. */
  private record Job(String name, Layout layout, List<Step> steps, Step stray) {}

  final List<String> records = new ArrayList<>();
  private final List<Job> jobs = new ArrayList<>();
  private final Random random;
  private int count;

  EgressJobs(Random random) {
    this.random = random;
    List<Layout> layouts = new ArrayList<>(List.of(Layout.values()));
    Collections.shuffle(layouts, random);
    for (Layout layout : layouts) {
      add(layout);
      if (layout == Layout.SAME_ADDRESS || layout == Layout.SAME_GATEWAY_ADDRESS) {
        add(layout);
      }
    }
    for (Action action : Action.values()) {
      Job job = jobs.get(random.nextInt(jobs.size()));
      job.steps().add(random.nextInt(job.steps().size() + 1), step(job.name(), action));
    }
  }

  private void add(Layout layout) {
    String name = "job" + jobs.size() + "-" + layout.name().toLowerCase(Locale.ROOT);
    List<Step> steps = new ArrayList<>();
    // The same packet from every job, which sampling must not take for a repeat.
    steps.add(new Step(name + "/shared", "wget -qO- http://203.0.113.7", "203.0.113.7"));
    String peer = random.nextBoolean() ? "wget -qO- http://server/hosts" : "ping -c 1 server";
    if (layout == Layout.UNLABELLED || random.nextBoolean()) {
      steps.add(new Step(name + "/peer", peer, "server"));
    }
    if (random.nextInt(4) == 0) {
      steps.add(new Step(name + "/pause", "sleep 0." + random.nextInt(10), ""));
    }
    jobs.add(
        new Job(
            name,
            layout,
            steps,
            step(name, Action.values()[random.nextInt(Action.values().length)])));
  }

  private Step step(String job, Action action) {
    String number = Integer.toString(++count);
    Function<String, String> fill =
        text ->
            text.replace("NAME", "HOST.example.com")
                .replace("HOST", "siteNUMBER")
                .replace("ADDRESS", "198.18.0.NUMBER")
                .replace("NUMBER", number);
    Stream.concat(Stream.of("host-record=NAME,ADDRESS"), action.records.stream())
        .map(fill)
        .forEach(records::add);
    return new Step(
        job + "/" + action + number, fill.apply(action.command), fill.apply(action.destination));
  }

  List<Step> steps() {
    return jobs.stream().flatMap(job -> job.steps().stream()).toList();
  }

  List<Step> strays() {
    return jobs.stream().map(Job::stray).toList();
  }

  /** The services {@code server} and {@code pod} keep running between the jobs' runs. */
  String composeFile() {
    String search = "dns_search: [missing.example.net, example.com]";
    return """
    networks:
      front: {external: true, name: $FRONT}
      back: {external: true, name: $BACK}
    services:
      server: {image: busybox, networks: [front, back], command: httpd -f -h /etc}
      pod: {image: busybox, networks: [front, back], %s}
    """
            .formatted(search)
        + jobs.stream()
            .filter(job -> job.layout().compose())
            .map(job ->
                "  %s: {image: %s, volumes: ['/run/jobs:/jobs'], command: sh /jobs/%s, %s, %s}\n"
                    .formatted(
                        job.name(),
                        IMAGE,
                        job.name(),
                        job.layout().settings,
                        job.layout() == Layout.SIDECAR ? "" : search))
            .collect(joining());
  }

  /**
   * A script that runs Compose's jobs together, then the others back to back, and prints the ID of
   * each step that succeeds.
   *
   * @param straySeconds each stray step's time limit; 0 omits it
   */
  String script(int stepSeconds, ToIntFunction<Step> straySeconds) {
    StringBuilder script = new StringBuilder("mkdir -p /run/jobs; : >/run/jobs/passed\n");
    for (Job job : jobs) {
      script.append("cat >/run/jobs/").append(job.name()).append(" <<'END'\n");
      job.steps().forEach(step -> script.append(line(step, stepSeconds)));
      script.append(line(job.stray(), straySeconds.applyAsInt(job.stray()))).append("true\nEND\n");
    }
    script.append(
        jobs.stream()
            .filter(job -> job.layout().compose())
            .map(Job::name)
            .collect(joining(" ", "docker compose up ", " >&2\n")));
    for (Job job : jobs) {
      if (!job.layout().compose()) {
        script.append(
            "JOB=%s; docker run --rm -v /run/jobs:/jobs --dns-search missing.example.net --dns-search example.com %s %s sh /jobs/$JOB >&2\n"
                .formatted(job.name(), job.layout().settings, IMAGE));
      }
    }
    return script + "cat /run/jobs/passed";
  }

  private static String line(Step step, int seconds) {
    return seconds == 0
        ? ""
        : "timeout %d sh -c '%s' >/dev/null && echo %s >>/jobs/passed\n"
            .formatted(seconds, step.command(), step.id());
  }
}
