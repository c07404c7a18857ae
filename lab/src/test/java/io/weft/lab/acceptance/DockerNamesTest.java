package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.address;
import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.createNetwork;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.fetch;
import static io.weft.lab.acceptance.DockerChecks.serve;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What names mean in containers, on two real engines and the default network's name. */
@Tag("ci")
@SharedDockerPair.Use
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerNamesTest {
  private static final String DB_OF = " --network-alias db -l com.docker.compose.project=";
  private static final String HEALTH =
      "curl -s --unix-socket /run/weft/weft.sock http://localhost/v1/status";

  /** Counts the host's standby resolvers. A watcher's command line has the same flag further on. */
  private static final String STANDBYS =
      "pgrep -c --ns $$ --nslist net -f '^[^ ]*java -Dweft.standby=' || true";

  private static final String JOB = "--network jobs -l app=job --dns ";

  private DockerHosts hosts;
  private Host one;
  private Host two;
  private Internet internet;

  @BeforeAll
  void start(DockerHosts shared) throws Exception {
    hosts = shared;
    one = hosts.host(1);
    two = hosts.host(2);
    createNetwork(hosts, "weft", "");
    one.sh("docker network create blog_default");
    serve(one, "blog-db", "--network blog_default" + DB_OF + "blog");
    serve(two, "shop-db", "--network weft -l app=sql" + DB_OF + "shop");
    serve(one, "app", "--network blog_default");
    one.sh(
        "docker network connect weft app; weft service create sql --network weft --select app=sql --port 80");
    awaitOutput(one, fetch("app", "db.weft"), "shop-db");
    internet =
        new Internet(
            hosts,
            "host-record=cdn.example.net,198.51.100.1",
            "cname=example.com,cdn.example.net",
            "host-record=other.example.org,198.51.100.2",
            "host-record=unseen.example.com,198.51.100.4",
            "host-record=new.example.com,198.51.100.3");
    createNetwork(hosts, "jobs", "");
    one.sh(
        """
        weft policy apply --network jobs - <<END
        name: job
        select: {app: job}
        egress: [{domain: [example.com, "*.example.com"], ports: [tcp/80]}, {to: {app: dns}}]
        ---
        name: fenced
        select: {app: fenced}
        egress: [{cidr: 198.51.100.2/32, ports: [tcp/80]}, {to: {app: dns}}]
        END
        """);
    serve(one, "job", JOB + Internet.RESOLVER);
    awaitOutput(one, fetch("job", "example.com"), "hello from example.com");
  }

  @Test
  void aPrivateNameWinsFromTheFirstQueryAndWhileItsContainerRuns() {
    assertThat(one.sh(fetch("app", "db"))).isEqualTo("blog-db");
    one.sh("docker create --name first --network weft busybox wget -qO- http://db");
    assertThat(one.sh("docker network connect blog_default first; docker start -a first"))
        .isEqualTo("blog-db");
    one.sh("docker stop blog-db");
    awaitOutput(one, fetch("app", "db"), "shop-db");
    one.sh("docker start blog-db");
    awaitOutput(one, fetch("app", "db"), "blog-db");
  }

  @Test
  @Tag("slow")
  void withoutTheEnginesApiALookupWaitsForAStalledEngineButNotForItsUpstream() {
    serve(one, "early", "--network weft --dns 127.0.1.1 --dns 127.0.1.2 --dns 127.0.1.3");
    one.sh("docker network connect blog_default early");
    String enter = "nsenter -n -t " + one.sh("docker inspect -f '{{.State.Pid}}' early");
    one.sh(
        enter
            + " nft 'table ip silent { chain in { type filter hook input priority 0; ip daddr 127.0.1.0/24 drop; }; }'");
    // Docker would wait 12 s for the three silent servers.
    String dig = enter + " dig @127.0.0.11 +short +tries=1 +time=9 ";
    String privateDb = address(one, "blog-db");

    // As during the engine's boot, the agent cannot learn the container's networks.
    one.stopAgent();
    one.sh("mv /run/docker.sock /run/hidden.sock");
    try {
      one.startAgent();
      awaitOutput(one, dig + "shop-db", address(two, "shop-db"));
      String stall = "pid=$(cat /run/docker.pid); kill -STOP $pid; (sleep 3; kill -CONT $pid) & ";
      for (String transport : List.of("+notcp", "+tcp")) {
        assertThat(one.sh(stall + dig + transport + " db; wait")).isEqualTo(privateDb);
      }
    } finally {
      one.sh("mv /run/hidden.sock /run/docker.sock; docker rm -f early");
      one.stopAgent();
      one.startAgent();
    }
    awaitOutput(one, fetch("app", "sql"), "shop-db");
    awaitOutput(one, fetch("job", "example.com"), "hello from example.com");
  }

  @Test
  @Tag("slow")
  void ownNamesResolveFromTheFirstInstruction() {
    serve(one, "first-peer", "--network weft --network-alias peers");
    awaitOutput(two, fetch("shop-db", "peers"), "first-peer");
    two.sh(
        "docker run -d --name own --restart always --stop-signal KILL --network weft --network-alias peers --hostname node --domainname example.test busybox sh -c '%s exec sleep 3600'"
            .formatted(StartReport.script(List.of("own", "peers"), List.of("weft"))));
    assertOwnNames();

    // A booting engine starts the container before it serves its API.
    two.sh("docker exec own rm /tmp/start; docker update --restart always $(docker ps -q)");
    two.stopDocker();
    two.startDocker();
    assertOwnNames();
    two.sh("docker rm -f own");
    awaitOutput(one, fetch("app", "sql"), "shop-db");
  }

  private void assertOwnNames() {
    eventually(() -> two.sh("docker exec own test -e /tmp/start"));
    String ip = address(two, "own");
    String id = two.sh("docker ps -qf name=own");
    assertThat(two.sh("docker exec own cat /tmp/start").lines())
        .contains("hosts " + ip + "\tnode.example.test node", "reverse " + ip + " own.weft")
        .containsAll(
            Stream.of("own", "peers", "node", id).map(n -> "name " + n + ".weft " + ip).toList())
        .noneMatch(line -> line.contains("::ffff:"));
  }

  @Test
  @Tag("slow")
  void ownHostsEntryFollowsTheNetworksAndKeepsTheContainersLines() {
    String cat = " --hostname node busybox cat /etc/hosts | sed -E 's/^[0-9.]+\tnode/OWN/'";
    String withoutIpv6 = "docker run --rm --sysctl net.ipv6.conf.all.disable_ipv6=1 --network ";
    assertThat(one.sh(withoutIpv6 + "weft" + cat))
        .contains("OWN")
        .isEqualTo(one.sh(withoutIpv6 + "blog_default" + cat));
    one.sh("echo mine >/run/mine");
    assertThat(one.sh("docker run --rm -v /run/mine:/etc/hosts --network weft" + cat))
        .isEqualTo("mine");

    serve(one, "editor", "--network weft");
    one.sh("docker exec editor sh -c 'echo 192.0.2.9 mine >>/etc/hosts'");
    String read = "docker exec editor cat /etc/hosts";
    String before = one.sh(read);
    assertThat(one.sh("docker network connect jobs editor; " + read))
        .matches(Pattern.quote(before) + "\n[0-9.]+\teditor");
    one.sh("docker network disconnect jobs editor");
    if (one.dockerVersion() >= 28) { // earlier versions delete by name, on a bridge too
      assertThat(one.sh(read)).isEqualTo(before);
    }
    assertThat(one.sh(HEALTH)).doesNotContain("docker-hosts-entry");

    one.sh("docker exec editor sh -c 'yes \\# | head -n 600000 >>/etc/hosts'");
    if (one.sh("docker network connect jobs editor; " + read + " | tail -1").contains("::ffff:")) {
      eventually(() -> assertThat(one.sh(HEALTH)).contains("docker-hosts-entry", "Docker 29.1"));
    }
    one.sh("docker rm -f editor");
    eventually(() -> assertThat(one.sh(HEALTH)).doesNotContain("docker-hosts-entry"));
  }

  @Test
  @Tag("slow")
  void aHostLocalNameNeverLeadsToAnotherHost() {
    List<Host> both = List.of(one, two);
    one.sh("weft dns add weft agent SCOPE host; weft dns add weft cache.test CNAME redis");
    for (Host host : both) {
      String on = "-" + both.indexOf(host);
      String flags = "--network weft -l weft.port.web=tcp/80 --network-alias ";
      serve(host, "redis" + on, "-l weft.host-local=true " + flags + "redis");
      serve(host, "agent" + on, flags + "agent");
      serve(host, "worker" + on, flags + "worker");
    }
    awaitOutput(one, fetch("worker-0", "worker-1"), "worker-1");
    awaitOutput(two, fetch("worker-1", "worker-0"), "worker-0");
    for (Host host : both) {
      String on = "-" + both.indexOf(host);
      awaitOutput(host, fetch("worker" + on, "shop-db"), "shop-db");
      for (String name : List.of("redis", "agent")) {
        awaitOutput(host, dig("worker" + on) + "+short " + name, address(host, name + on));
      }
    }

    one.sh("docker kill redis-0 agent-0");
    String status = " | grep -o 'status: [A-Z]*'";
    for (String name : List.of("redis", "agent")) {
      for (String query : List.of("%s", "%s.weft", "%s.weft.weft", "_web._tcp.%s SRV")) {
        awaitOutput(one, dig("worker-0") + query.replace("%s", name) + status, "status: NXDOMAIN");
      }
    }
    assertThat(one.sh(dig("worker-0") + "+short cache.test")).isEqualTo("redis.weft.weft.");
    assertThat(two.sh(fetch("worker-1", "cache.test"))).isEqualTo("redis-1");
    one.sh("docker start redis-0");
    awaitOutput(one, fetch("worker-0", "redis"), "redis-0");

    // A label on one host withdraws no name that another host's container has.
    serve(one, "rival", "--network weft -l weft.host-local=true --network-alias shop-db");
    awaitOutput(one, dig("worker-0") + "+short shop-db", address(one, "rival"));
    assertThat(two.sh(dig("worker-1") + "+short shop-db")).isEqualTo(address(two, "shop-db"));
    one.sh("docker rm -f rival redis-0 agent-0 worker-0");
    two.sh("docker rm -f redis-1 agent-1 worker-1");
    one.sh("weft dns rm weft agent; weft dns rm weft cache.test");
  }

  private static String dig(String container) {
    return "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' %s) dig @127.0.0.11 "
        .formatted(container);
  }

  @Test
  @Tag("slow")
  void queriesForAServerBehindAnAdvertisedRouteStayInTheTunnel() {
    two.sh(
        """
        ip netns add office
        ip link add lan0 up type veth peer eth0 netns office
        ip address add 192.168.10.1/24 dev lan0
        ip -n office address add 192.168.10.53/24 dev eth0
        ip -n office link set eth0 up
        """);
    two.spawn(
        "office",
        "ip netns exec office dnsmasq -k -C /dev/null -R -u root --pid-file= --address=/office.test/203.0.113.9");
    createNetwork(hosts, "branch", "");
    two.sh("weft route advertise branch 192.168.10.0/24");
    serve(one, "clerk", "--network branch --dns 192.168.10.53");
    String dig =
        "nsenter -n -t %s dig +short +tries=1 "
            .formatted(one.sh("docker inspect -f '{{.State.Pid}}' clerk"));
    awaitOutput(one, dig + "@192.168.10.53 direct.office.test", "203.0.113.9");

    Host router = hosts.router();
    router.sh(
        "nft 'table ip strays { chain in { type filter hook prerouting priority 0; ip daddr 192.168.10.53 counter; }; }'");
    for (String query : List.of("a.office.test", "a.office.test", "+tcp b.office.test")) {
      assertThat(one.sh(dig + "@127.0.0.11 " + query)).isEqualTo("203.0.113.9");
    }
    assertThat(router.sh("nft list table ip strays")).contains("packets 0 ");
    one.run("dig +tries=1 +time=1 @192.168.10.53 control.office.test");
    assertThat(router.sh("nft list table ip strays"))
        .as("the host's own query")
        .contains("packets 1 ");

    router.sh("nft delete table ip strays");
    one.sh("docker rm -f clerk");
    two.kill("office");
    two.sh(
        "weft route withdraw branch 192.168.10.0/24; ip link delete lan0; ip netns delete office");
  }

  @Test
  void linksWinAndReachOtherHosts() {
    assertThat(one.sh("docker run --rm --network weft --link app:db busybox wget -qO- http://db"))
        .isEqualTo("app");
    serve(one, "linked", "--network weft --link app:db --link shop-db:far");
    one.sh("docker network connect blog_default linked");
    assertThat(one.sh(fetch("linked", "db"))).isEqualTo("app");
    assertThat(one.sh(fetch("linked", "far"))).isEqualTo("shop-db");
  }

  @Test
  void replicasShareANameAndTasksListsTheHealthyOnes() {
    serve(one, "replica", "--network weft -l app=sql" + DB_OF + "shop");
    one.sh("docker run -d --name deaf --network weft -l app=sql busybox");
    List<String> both = List.of(address(one, "replica"), address(two, "shop-db"));
    for (String name : List.of("db.weft", "tasks.sql", "tasks.sql.weft", "tasks.sql.weft.weft")) {
      eventually(() -> assertThat(resolve(name)).as(name).hasSameElementsAs(both));
    }
    assertThat(one.sh(HEALTH)).doesNotContain("dns-name-shared");
    one.sh("docker rm -f replica deaf");
    eventually(() -> assertThat(resolve("tasks.sql")).containsExactly(both.getLast()));
  }

  @Test
  @Tag("slow")
  void warnsWhileProjectsShareOrHideAName() {
    String warning = "Compose projects shop, wiki share the name 'db' on network 'weft'";
    one.sh("docker network create wiki_default");
    serve(one, "wiki-db", "--network wiki_default" + DB_OF + "wiki");
    for (String flags : List.of("", "--alias db")) {
      Host warned = flags.isEmpty() ? one : two;
      one.sh("docker network connect " + flags + " weft wiki-db");
      eventually(() -> assertThat(warned.sh(HEALTH)).contains("dns-name-shared", warning));
      one.sh("docker network disconnect weft wiki-db");
      eventually(() -> assertThat(one.sh(HEALTH) + two.sh(HEALTH)).doesNotContain(warning));
    }
  }

  @Test
  @Tag("slow")
  void aRestartFailsNoRequestOnEitherHost() throws IOException {
    serve(two, "cart", "--network weft --expose 80");
    awaitOutput(one, fetch("app", "cart"), "cart");
    awaitOutput(one, fetch("app", "sql"), "shop-db");
    String loop =
        "docker exec -d %s sh -c 'until [ -e /stop ]; do %s; sleep 0.1; done >/log 2>&1; touch /done'";
    one.sh(
        loop.formatted(
            "app",
            "for n in db cart sql tasks.sql; do echo $n=$(wget -qO- http://$n); done;"
                + " nslookup -type=srv cart | grep -c service"));
    two.sh(loop.formatted("cart", "wget -qO- http://app"));
    one.sh(loop.formatted("job", "wget -qO- http://example.com; wget -qO- http://refused.test"));
    long generation = one.client().status().generation();
    WeftProcess.Outcome restart = one.run("weft restart");
    assertThat(restart.code()).as(restart.err()).isZero();
    assertThat(restart.err()).isEmpty();
    assertThat(one.client().status().generation()).isGreaterThan(generation);

    String finish =
        "docker exec %s sh -c 'touch /stop; until [ -e /done ]; do sleep 0.1; done; cat /log'";
    assertThat(one.sh(finish.formatted("app")).lines().distinct())
        .containsOnly("db=blog-db", "cart=cart", "sql=shop-db", "tasks.sql=shop-db", "1");
    assertThat(two.sh(finish.formatted("cart")).lines().distinct()).containsOnly("app");
    assertThat(one.sh(finish.formatted("job")).lines().distinct())
        .containsOnly("hello from example.com", "wget: bad address 'refused.test'");
    assertThat(internet.queries()).doesNotContain("refused.test");
  }

  @Test
  @Tag("slow")
  void domainRulesCloseDockersResolverAndKeepItsNames() throws IOException {
    assertThat(
            one.sh(
                "docker run --rm --dns-search corp.test --dns-opt ndots:5 "
                    + JOB
                    + Internet.RESOLVER
                    + " busybox timeout 30 wget -qO- http://new.example.com"))
        .isEqualTo("hello from new.example.com");
    serve(one, "mixed", JOB + Internet.RESOLVER);
    assertThat(one.sh(dig("mixed", "+tcp example.com secret.test cdn.example.net")).lines())
        .containsExactly("cdn.example.net.", "198.51.100.1", "198.51.100.1");
    assertThat(one.sh(HEALTH)).doesNotContain("egress-unfiltered", "domains-unserved");

    one.sh("docker network connect blog_default mixed");
    awaitOutput(one, fetch("mixed", "db"), "blog-db");
    assertThat(one.sh(dig("mixed", "-x " + address(one, "blog-db"))))
        .isEqualTo("blog-db.blog_default.");
    eventually(() ->
        assertThat(one.sh(HEALTH))
            .containsPattern("does not cover interface eth. of endpoint mixed\""));
    String port = one.sh(inside("mixed") + "ss -Hlun src 127.0.0.11 | grep -oP '11:\\K\\d+'");
    List<String> direct = List.of("-b 127.0.0.12", "-b 127.0.0.12 +tcp", "-p " + port);
    for (String flags : direct) {
      assertThat(one.succeeds(dig("mixed", flags + " +time=1 +tries=1 secret.test")))
          .as(flags)
          .isFalse();
    }
    assertThat(internet.queries()).noneMatch(name -> name.matches("secret.test|.*corp.test"));

    one.sh("docker network disconnect jobs mixed");
    for (String flags : direct) {
      awaitOutput(one, dig("mixed", flags + " other.example.org"), "198.51.100.2");
    }
    eventually(() -> assertThat(one.sh(HEALTH)).doesNotContain("egress-unfiltered"));
  }

  @Test
  @Tag("slow")
  void customServersWorkUnderEgressPolicies() throws IOException {
    String fenced = "--network jobs -l app=fenced --dns ";
    serve(one, "fenced", fenced + Internet.RESOLVER);
    awaitOutput(one, fetch("fenced", "other.example.org"), "hello from other.example.org");

    serve(one, "dns", "--network jobs -l app=dns");
    one.spawn(
        "dns",
        inside("dns")
            + "dnsmasq -d -C /dev/null --no-resolv --log-queries --local=/#/ --host-record=own.example.com,198.51.100.2");
    serve(two, "by-cidr", fenced + address(one, "dns"));
    serve(two, "by-name", JOB + address(one, "dns"));
    for (String client : List.of("by-cidr", "by-name")) {
      awaitOutput(two, fetch(client, "own.example.com"), "hello from own.example.com");
    }
    serve(two, "admin", "--cap-add NET_ADMIN " + JOB + address(one, "dns"));
    eventually(
        () -> assertThat(two.sh(HEALTH)).contains("admin has NET_ADMIN", "admin could forge"));

    two.stopAgent();
    try {
      eventually(() -> two.sh(dig("by-cidr", "open.test")));
      String secret = inside("by-name") + "dig @127.0.0.11 secret.test";
      eventually(() -> assertThat(two.sh(secret)).containsPattern("status: (REFUSED|NXDOMAIN)"));
      assertThat(one.log("dns")).contains("open.test").doesNotContain("secret.test");
    } finally {
      two.startAgent();
    }
    awaitOutput(two, fetch("by-name", "own.example.com"), "hello from own.example.com");
    awaitOutput(two, fetch("shop-db", "app"), "app");
    awaitOutput(one, fetch("app", "sql"), "shop-db");
  }

  @Test
  @Tag("slow")
  void namesSurviveTheAgentAndPrivateOnesDoNotLeak() throws IOException {
    serve(two, "corp-dns", "--network weft");
    two.spawn(
        "corp-dns",
        inside("corp-dns")
            + "dnsmasq -d -C /dev/null --no-resolv --host-record=git.corp.test,10.9.9.8");
    one.sh("weft dns forward weft corp.test " + address(two, "corp-dns"));
    one.sh("weft dns add weft wiki.private.test A 10.9.9.9");
    serve(one, "clerk", "--network weft --dns " + Internet.RESOLVER);
    one.sh("ip netns add teller; weft attach weft --netns teller --name teller --dns");
    String names = "+time=1 +tries=1 shop-db git.corp.test wiki.private.test";
    String answers = address(two, "shop-db") + "\n10.9.9.8\n10.9.9.9";
    Runnable resolves =
        () -> {
          awaitOutput(one, dig("clerk", names), answers);
          awaitOutput(one, "ip netns exec teller dig @127.0.0.11 +short " + names, answers);
        };
    resolves.run();
    eventually(() -> one.sh("grep -q teller /run/weft/weft.sock.dns"));
    awaitOutput(one, fetch("job", "example.com"), "hello from example.com");
    awaitOutput(one, STANDBYS, "0");
    String verbose = inside("job") + "dig @127.0.0.11 +time=2 +tries=1 ";
    int earlier = internet.queries().size();
    String ask = dig("clerk", names).replace(inside("clerk"), "");
    one.spawn(
        "asker",
        inside("clerk")
            + "sh -c 'while :; do %s >>/run/asked 2>&1; sleep 0.05; done'".formatted(ask));
    try {
      for (Runnable stop : List.<Runnable>of(one::killAgent, one::stopAgent)) {
        stop.run();
        resolves.run();
        assertThat(one.sh(STANDBYS)).isEqualTo("1");
        assertThat(one.sh(fetch("job", "example.com"))).isEqualTo("hello from example.com");
        assertThat(one.sh(verbose + "hidden.test")).containsPattern("status: (REFUSED|NXDOMAIN)");
        assertThat(one.sh(verbose + "unseen.example.com")).contains("SERVFAIL");
        one.sh(": >/run/asked");
        one.startAgent();
        awaitOutput(one, STANDBYS, "0");
        resolves.run();
        assertThat(one.sh("cat /run/asked").lines())
            .isNotEmpty()
            .isSubsetOf(answers.lines().toList());
      }
    } finally {
      one.kill("asker");
    }
    assertThat(internet.queries().stream().skip(earlier))
        .doesNotContain("shop-db", "git.corp.test", "wiki.private.test", "hidden.test");
  }

  private static String inside(String container) {
    return "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' " + container + ") ";
  }

  private static String dig(String container, String arguments) {
    return inside(container) + "dig @127.0.0.11 +short " + arguments;
  }

  private List<String> resolve(String name) {
    return one.sh(dig("app", name)).lines().toList();
  }
}
