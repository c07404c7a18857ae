package io.weft.node.agent;

import io.micrometer.core.instrument.MeterRegistry;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.hostnet.gateway.HostIsolation;
import io.weft.hostnet.managers.AddressFence;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.node.admin.AdminServer;
import io.weft.node.agent.AgentProcess.End;
import io.weft.node.audit.RotatingAuditLog;
import io.weft.node.backup.AutomaticBackups;
import io.weft.node.bootstrap.OnlineRecovery;
import io.weft.node.config.Seeds;
import io.weft.node.config.Settings;
import io.weft.node.config.Underlay;
import io.weft.node.control.ControlLoop;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Inbox;
import io.weft.node.datadir.AuxiliaryFiles;
import io.weft.node.datadir.HostFiles;
import io.weft.node.datadir.InstanceFile;
import io.weft.node.datadir.PeerIdFile;
import io.weft.node.datadir.RegistryWriter;
import io.weft.node.dataplane.AgentPermits;
import io.weft.node.dataplane.DataPlaneWorker;
import io.weft.node.dataplane.DomainAccess;
import io.weft.node.dataplane.HostManagers;
import io.weft.node.dataplane.KernelEvents;
import io.weft.node.dataplane.LinkCarrier;
import io.weft.node.dataplane.PathMessages;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.node.dns.DnsFeed;
import io.weft.node.dns.DnsService;
import io.weft.node.dns.standby.StandbyKeeper;
import io.weft.node.events.AuditTrail;
import io.weft.node.events.EventLog;
import io.weft.node.health.HealthMonitor;
import io.weft.node.health.HostProblems;
import io.weft.node.http.ApiServer;
import io.weft.node.http.Router;
import io.weft.node.metrics.AgentMetrics;
import io.weft.node.metrics.MetricRegistries;
import io.weft.node.metrics.RaftMetrics;
import io.weft.node.metrics.TunnelMetrics;
import io.weft.node.metrics.WorkMetrics;
import io.weft.node.resource.diagnostics.DiagnosticsResource;
import io.weft.node.resource.diagnostics.RecentLog;
import io.weft.node.resource.discovery.WithheldLabels;
import io.weft.node.resource.flows.FlowMonitor;
import io.weft.node.resource.flows.FlowResource;
import io.weft.node.resource.networks.NetworkResource;
import io.weft.node.resource.policies.FailingTests;
import io.weft.node.resource.policies.PolicyResource;
import io.weft.node.resource.registry.RecoveryResource;
import io.weft.node.resource.registry.RegistryWatch;
import io.weft.node.resource.services.PortConflicts;
import io.weft.node.runtime.PodHook;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.node.services.SocketTable;
import io.weft.node.underlay.AddressTask;
import io.weft.node.underlay.AgentLogTask;
import io.weft.node.underlay.HostMonitor;
import io.weft.node.underlay.SeedResolver;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.EpochEngine;
import io.weft.overlay.endpoint.LocalState;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and connects an agent's parts. The data plane comes first, as it fails most often. */
final class AgentAssembly {
  private static final long HANDOVER_SECONDS = 2;
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private final KnownHosts knownHosts = new KnownHosts();
  private final List<RuntimeAdapter> runtimes = RuntimeAdapter.load();
  private final AgentProcess process;
  private final OnlineRecovery recovery;

  AgentAssembly(AgentProcess process, OnlineRecovery recovery) {
    this.process = process;
    this.recovery = recovery;
  }

  void start(EffectiveConfig effective, List<AgentExtension> extensions) throws IOException {
    WeftConfig settings = effective.config();
    RecentLog log = opened(new RecentLog());
    HostFiles files = new HostFiles(settings.dataDir());
    NodeIdentity identity = process.claim(effective, files);
    Seeds seeds = Seeds.of(settings, files);
    UnderlayStart network = UnderlayStart.choose(settings, seeds.addresses());
    Underlay underlay = network.underlay();
    InetAddress local = underlay.local();
    PeerAddress address = new PeerAddress(local, settings.gossip().port());

    int linkMtu = network.link().mtu();
    Instance instance =
        IdentityCheck.run(
            files,
            identity,
            new PeerAddress(underlay.advertised(), address.port()),
            seeds.addresses(),
            network.offline());
    Closeable binding = opened(network.allowBinding());
    DataPlane plane =
        Preload.during(
            identity,
            () ->
                opened(
                    DataPlane.open(
                        Settings.dataPlane(settings, local).knownAs(underlay.advertised()))));
    int underlayMtu = settings.underlayMtu(linkMtu);
    Inbox inbox = new Inbox(this::engineFailed);
    // The last required port, taken before anything is written: a refused start changes no file.
    NettyTransport transport = opened(new NettyTransport(address, identity, knownHosts));
    process.closeNow(binding);
    MetricRegistries registries =
        new MetricRegistries(
            settings.otlp(),
            System.getenv(),
            identity.cluster(),
            identity.name(),
            identity.id().shortForm());
    MeterRegistry metrics = registries.all();
    AdminServer admin = opened(new AdminServer(settings.admin()));
    RaftMetrics raft = new RaftMetrics(metrics);

    AuxiliaryFiles.setAsideDamaged(files);
    InstanceFile record = new InstanceFile(files.directory());
    files.pending().attempt("instance", () -> record.save(instance));
    files.pending().attempt("underlay", () -> network.link().save(files.directory()));
    process.<AutoCloseable>opened(
        () -> record.save(record.load().stopped())); // after the engine and the loop have closed
    AgentStart start = new AgentStart(settings, files, identity);
    EpochEngine engine = opened(start.engine(inbox, raft::synced));
    Kernel kernel = opened(CachedKernel.openForLinks());
    PortWiring wiring = new PortWiring(kernel);
    HostOptions options =
        start.options(
            underlay, plane, underlayMtu, engine, seeds, start.stillAttached(wiring), extensions);
    HostCore core = AgentStart.core(options);

    EventLog events = new EventLog();
    RegistryWatch watch = new RegistryWatch();
    AuditTrail audit = opened(new AuditTrail(new RotatingAuditLog(files)));
    TunnelMetrics tunnels = new TunnelMetrics(metrics, plane, events);
    TunnelHealthMonitor tunnelHealth =
        new TunnelHealthMonitor(
            plane.probeLink(), new PathMessages(local, settings.vxlan().port()), tunnels);
    PolicyEnforcer enforcer =
        new PolicyEnforcer(kernel, KernelSupport::load, SocketTable::tcpConnections);
    HostManagers host = opened(new HostManagers(settings, kernel, plane, enforcer, inbox::put));
    DataPlaneWorker worker =
        new DataPlaneWorker(
            plane,
            host.ports(),
            host.managers(),
            input -> {
              inbox.put(input);
              tunnelHealth.heed(input);
            },
            this::dataPlaneFailed);
    DomainAccess domains = new DomainAccess(enforcer, worker::wake);
    host.onLinkChange(worker::wake);
    worker.onWake(() -> {
      host.limitNewLinks();
      domains.flush();
    });
    AgentEffects effects =
        new AgentEffects(
            transport,
            engine,
            raft,
            worker,
            files,
            opened(new RegistryWriter(start.replicaSaving(audit), process::failed)),
            events,
            watch,
            audit,
            inbox::put,
            process::finish,
            peer -> shutOut(peer, identity.id()));

    ControlLoop loop = new ControlLoop(core, effects, () -> process.finish(End.FAILED));
    knownHosts.update(core);
    loop.afterEachStep(knownHosts::update);
    loop.afterEachStep(stepped -> transport.stretchTimeouts(stepped.stretch()));
    DnsService dns =
        opened(
            DnsFeed.connect(
                loop,
                address.port(),
                new AgentPermits(domains),
                identity.id(),
                StandbyKeeper.previous(settings.socket())));
    enforcer.verifyClaimsWith(dns::verifyClaims);
    WorkloadIdentities workloads =
        opened(new WorkloadIdentities(files, settings.socket(), loop::put, runtimes));
    loop.afterEachStep(workloads::observe);
    CoreClient calls = new CoreClient(loop);
    HealthMonitor health =
        new HealthMonitor(calls, tunnelHealth::statuses, tunnelHealth.text()::cause);
    health.add(new HostProblems(settings.dataDir(), plane.kind()));
    health.add(worker::problems);
    health.add(domains::problems);
    health.add(host::problems);
    health.add(dns::problems);
    health.add(workloads::problems);
    health.add(admin::problems);
    health.add(audit::problems);
    runtimes.forEach(runtime -> health.add(runtime::problems));
    AgentMetrics meters = new AgentMetrics(registries, loop, health, dns.stats());
    FlowMonitor flows =
        opened(
            new FlowMonitor(
                calls,
                enforcer,
                dns::observeResponse,
                settings.dataDir().resolve(HostFiles.FLOWS)));
    loop.afterEachStep(flows::observe);
    dns.onLookup(flows);
    PolicyResource policies = new PolicyResource(calls, enforcer);
    loop.afterEachStep(policies::observe);
    AgentApi api =
        new AgentApi(
            options,
            calls,
            plane,
            tunnelHealth,
            engine::status,
            health,
            new DiagnosticsResource(effective, log, meters::scrape),
            events,
            watch,
            runtimes,
            dns,
            policies,
            new FlowResource(calls, flows),
            new RecoveryResource(calls, recovery, () -> process.finish(End.RECOVERING)),
            process::requestPurge,
            process.erased);

    tunnels.states(tunnelHealth::statuses);
    opened(worker);
    opened(loop);
    opened(tunnelHealth);
    inbox.open(loop::put);
    loop.put(new HostInput.Start(instance));
    for (AgentExtension extension : extensions) {
      extension.firstInputs().forEach(loop::put);
    }
    loop.put(new UnderlayInput.FormerDetours(PeerIdFile.detoured(files.directory()).load()));
    files.pending().onFailure(cause -> loop.put(new Storage.WriteFailed(cause)));
    HostMonitor monitor = opened(new HostMonitor(settings, local, plane, loop));
    monitor.add(_ -> new PortConflicts(calls).problems());
    StandbyKeeper standby = new StandbyKeeper(settings.socket(), dns);
    health.add(standby::problems);
    process.onClearKernel(() -> {
      standby.withdraw();
      workloads.withdraw();
      runtimes.forEach(RuntimeAdapter::withdraw);
      monitor.close();
      clear(worker, wiring, host, plane, underlay.advertised(), files);
    });
    LinkCarrier carrier = new LinkCarrier(transport, plane, inbox);
    worker.listen(carrier::send);
    WorkMetrics.queues(metrics, loop::queueDepth, worker::queueDepth);
    WorkMetrics.domainGrants(metrics, domains::size);
    worker.onPass(WorkMetrics.passes(metrics));
    opened(
        new KernelEvents(
            plane.kind(),
            scope -> {
              worker.kernelChanged(scope);
              if (scope == ReconcileDepth.DRIFT) {
                monitor.wake();
              }
            }));
    loop.afterEachStep(tunnelHealth::observe);
    AgentAdmin content = AgentAdmin.of(api, meters);
    opened(registries.export(content::metrics, health, Path.of(settings.socket() + ".otlp")));
    worker.start();
    loop.start();
    Consumer<HostEvent> emit = event -> loop.run(() -> effects.emit(event));
    tunnelHealth.start(emit, loop::put);
    opened(health);
    admin.serve(content);
    flows.start(emit);
    api.flows().listen();
    WithheldLabels.listen(calls);
    new PortConflicts(calls).listen();
    health.add(opened(AutomaticBackups.start(calls, files.backups()))::problems);
    transport.start(carrier);
    health.add(monitor::problems);
    opened(new SeedResolver(settings, options.address(), seeds.configured(), loop::put));
    LOG.info("event=address-chosen why=\"{}\"", network.explain(settings, seeds.addresses()));
    if (settings.advertise().isEmpty()) {
      monitor.add(
          new AddressTask(
              local,
              network.link().device(),
              () -> Seeds.of(settings, files).addresses(),
              next -> process.finish(End.MOVED)));
    }
    monitor.add(new AgentLogTask(files.directory().resolve(HostFiles.AGENT_LOG)));
    monitor.start();
    watch.onChange(() -> runtimes.forEach(RuntimeAdapter::registryChanged));
    health.add(new FailingTests(api.policies().tests())::problems);
    Router router = api.router();
    var networks = new NetworkResource(calls, runtimes);
    var agent =
        new RuntimeAdapter.Agent(
            settings,
            files,
            calls,
            dns,
            router,
            name -> networks.removeNetwork(name, false),
            port -> worker.call(() -> host.shutPort(port)),
            limit -> worker.call(() -> host.limitRoute(limit)),
            () -> worker.call(host::limitNewLinks),
            emit);
    runtimes.forEach(runtime -> opened(runtime).start(agent));
    Consumer<PodHook> podHook = hook -> runtimes.forEach(runtime -> runtime.podHook(hook));
    for (AgentExtension extension : extensions) {
      opened(
          extension.start(
              new AgentExtension.Agent(
                  calls,
                  health,
                  router,
                  podHook,
                  this::restartAfter,
                  () -> process.finish(End.ABANDONED))));
    }
    opened(ApiServer.start(settings.socket(), router));
    process.<AutoCloseable>opened(
        () -> handOver(engine)); // first, while links and the loop still work
    runtimes.forEach(RuntimeAdapter::serving);
    opened(standby).start();
    health.start(); // last, or a slow start would be logged as a network problem
    LOG.info(
        "event=agent-started node={} name={} cluster={} address={} driver={} why=\"{}\" mtu={}",
        identity.id().shortForm(),
        identity.name(),
        identity.cluster(),
        options.address(),
        plane.kind().label(),
        plane.why(),
        options.innerMtu());
  }

  private static void handOver(EpochEngine engine) {
    if (engine.status().role() != EngineStatus.Role.STOPPED) {
      engine.handOver().completeOnTimeout(null, HANDOVER_SECONDS, TimeUnit.SECONDS).join();
    }
  }

  private static void clear(
      DataPlaneWorker worker,
      PortWiring wiring,
      HostManagers host,
      DataPlane plane,
      InetAddress advertised,
      HostFiles files) {
    worker.close();
    try {
      try {
        host.sealIsolated();
        wiring.attached().forEach(host.ports()::detach);
        host.managers().apply(DesiredState.empty(advertised), ReconcileDepth.DRIFT);
      } finally {
        plane.apply(DesiredState.empty(advertised)); // keys would outlive this process
      }
      HostIsolation.remove();
      AddressFence.remove();
      files.saveLocal(LocalState.NONE);
    } catch (IOException | RuntimeException e) {
      LOG.warn("event=not-all-removed cause=\"{}\"", e.getMessage());
    }
  }

  /**
   * Fails the agent on a fatal Raft error. After an I/O error, the core restarts the engine
   * instead.
   */
  private void engineFailed(String cause) {
    LOG.error("event=registry-engine-failed cause=\"{}\"", cause);
    process.failed(cause);
  }

  private void dataPlaneFailed(String cause) {
    LOG.error("event=data-plane-failed cause=\"{}\"", cause);
    process.failed(cause);
  }

  /**
   * Rejects all further handshakes with a revoked peer, or stops the agent if this host was
   * revoked.
   */
  private void shutOut(NodeId peer, NodeId self) {
    if (peer.equals(self)) {
      process.finish(End.REVOKED);
    } else {
      knownHosts.revoke(peer);
    }
  }

  private void restartAfter(OnlineRecovery.Repair repair) {
    recovery.schedule(repair);
    process.finish(End.RECOVERING);
  }

  private <T extends AutoCloseable> T opened(T part) {
    return process.opened(part);
  }
}
