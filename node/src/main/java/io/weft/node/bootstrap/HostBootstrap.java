package io.weft.node.bootstrap;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.handler.ssl.SslContext;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.netty.CutOffException;
import io.weft.gossip.transport.netty.JoinClient;
import io.weft.gossip.transport.netty.NotReachedException;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MembershipView;
import io.weft.node.config.SavedSettings;
import io.weft.node.config.Settings;
import io.weft.node.config.Underlay;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.datadir.HostFiles;
import io.weft.node.datadir.InstanceFile;
import io.weft.node.datadir.Staging;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.overlay.agent.proto.JoinRequest;
import io.weft.overlay.agent.proto.Seed;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.security.custody.CaCustody;
import io.weft.security.files.SecretFiles;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeCertificate;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.keyring.KeyringFile;
import io.weft.security.tls.TlsContexts;
import io.weft.security.token.InvalidTokenException;
import io.weft.security.token.JoinToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates or joins a cluster. */
public final class HostBootstrap implements Bootstrap {
  private static final long JOIN_TIMEOUT_MILLIS = 30_000;

  /**
   * The limit on join attempts. Retrying after a lost link is safe: a token counts each host once.
   */
  private static final int JOIN_TRIES = 3;

  @Override
  public MembershipView init(@Nullable Path config, SortedMap<String, String> overrides)
      throws IOException {
    WeftConfig settings = Settings.load(config, overrides);
    ClusterCa ca;
    NodeIdentity identity;
    try {
      ca = ClusterCa.create(settings.cluster(), Instant.now());
      KeyPair keys = KeyPairs.generate();
      CertificateRequest request = CertificateRequest.create(keys, Settings.nodeName(settings));
      X509Certificate certificate = ca.sign(request, Settings.nodeName(settings), Instant.now());
      identity =
          new NodeIdentity(
              request.nodeId(),
              Settings.nodeName(settings),
              settings.cluster(),
              keys.getPrivate(),
              certificate,
              ca.certificate(),
              null);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
    byte[] secret = new byte[GossipKeys.SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    TreeMap<Integer, byte[]> secrets = new TreeMap<>();
    secrets.put(GossipEpochs.FOUNDING_EPOCH, secret);
    try (Staging staging = Staging.begin(settings)) {
      HostFiles staged = staging.staged();
      identity.save(staged.identity());
      staged.saveGossipKeys(GossipKeys.newestSeals(secrets));
      SecretFiles.write(
          staged.wrappedCaKey(), CaCustody.wrap(ca, identity.certificate().getPublicKey()));
      SavedSettings.write(staged, overrides);
      staging.keep();
    }
    return view(identity, settings);
  }

  @Override
  public Admission join(
      @Nullable Path config,
      SortedMap<String, String> overrides,
      List<String> seeds,
      String text,
      boolean replace)
      throws IOException {
    return join(config, overrides, seeds, text, replace, KeyPairs.generate());
  }

  /** Joins under the ID of these keys. */
  public Admission join(
      @Nullable Path config,
      SortedMap<String, String> overrides,
      List<String> seeds,
      String text,
      boolean replace,
      KeyPair keys)
      throws IOException {
    EffectiveConfig effective = Settings.effective(config, overrides);
    WeftConfig settings = effective.config();
    JoinToken token = token(text);
    List<PeerAddress> addresses = addresses(seeds, settings);
    CertificateRequest request;
    try {
      request = CertificateRequest.create(keys, Settings.nodeName(settings));
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
    // Stage first, so that a join that cannot be saved does not consume the token.
    try (Staging staging = Staging.begin(settings)) {
      SslContext tls = TlsContexts.joiner(token.caFingerprint(), Settings.namedCluster(effective));
      JoinResult result =
          requestJoin(
              addresses,
              tls,
              message(token, request, Settings.nodeName(settings), settings).setReplace(replace));
      JoinReply reply = result.reply();
      NodeIdentity identity = identity(reply, keys, token, request.nodeId());
      GossipKeys keyring = keyring(reply);
      HostFiles staged = staging.staged();
      identity.save(staged.identity());
      staged.saveGossipKeys(keyring);
      staged.savePeers(peers(addresses, result));
      SavedSettings.write(staged, overrides);
      staging.keep();
      return Admission.of(view(identity, settings), reply);
    }
  }

  /** Gets a new certificate and gossip keyring for an existing identity. */
  public static MembershipView renew(
      @Nullable Path config, SortedMap<String, String> overrides, List<String> seeds, String text)
      throws IOException {
    return renew(Settings.load(config, overrides), seeds, text);
  }

  public static MembershipView renew(WeftConfig settings, List<String> seeds, String text)
      throws IOException {
    JoinToken token = token(text);
    HostFiles files = member(settings);
    try (DirectoryLock _ = DirectoryLock.take(settings.dataDir())) {
      NodeIdentity old = files.loadIdentity();
      KeyPair keys = new KeyPair(old.certificate().getPublicKey(), old.privateKey());
      List<PeerAddress> addresses = addresses(seeds, settings);
      JoinResult result =
          requestJoin(
              addresses,
              TlsContexts.joiner(token.caFingerprint(), old.cluster()),
              message(token, CertificateRequest.create(keys, old.name()), old.name(), settings)
                  .setRenewal(true));
      NodeIdentity renewed = identity(result.reply(), keys, token, old.id());
      files.saveGossipKeys(keyring(result.reply()));
      files.savePeers(peers(addresses, result));
      // With both CAs on disk, a crash leaves either certificate readable.
      renewed.believing(old.caCertificate()).save(files.identity());
      renewed.save(files.identity());
      return view(renewed, settings);
    }
  }

  /** Lets a copied data directory replace its original. */
  public static MembershipView adopt(@Nullable Path config, SortedMap<String, String> overrides)
      throws IOException {
    WeftConfig settings = Settings.load(config, overrides);
    NodeIdentity identity = member(settings).loadIdentity();
    try (DirectoryLock _ = DirectoryLock.take(settings.dataDir())) {
      new InstanceFile(settings.dataDir()).adopt();
    }
    return view(identity, settings);
  }

  private static HostFiles member(WeftConfig settings) {
    HostFiles files = new HostFiles(settings.dataDir());
    if (!files.initialised()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "%s holds no host key: check dataDir, or run 'weft join' without --renew"
              .formatted(settings.dataDir()));
    }
    return files;
  }

  /** Resolves the seeds, keeping those in the advertised address family. */
  static List<PeerAddress> addresses(List<String> seeds, WeftConfig settings) {
    List<PeerAddress> addresses = new ArrayList<>();
    seeds.forEach(seed -> addresses.addAll(Underlay.resolve(seed, settings.gossip().port())));
    String advertise = settings.advertise();
    if (!advertise.isEmpty()) {
      InetAddress local = InetAddress.ofLiteral(advertise);
      addresses.removeIf(address -> !address.hasFamilyOf(local));
      if (addresses.isEmpty()) {
        throw new ApiException(
            ErrorKind.USAGE,
            "advertise is "
                + advertise
                + ", but no seed has an address of that family: a cluster is all IPv4 or all IPv6; correct"
                + " or remove the 'advertise' key");
      }
    }
    return addresses;
  }

  record JoinResult(PeerAddress from, JoinReply reply) {}

  /** The given seeds in the cluster's address family, plus those in the response. */
  private static List<KnownPeer> peers(List<PeerAddress> asked, JoinResult result) {
    LinkedHashMap<PeerAddress, KnownPeer> peers = new LinkedHashMap<>();
    asked.stream()
        .filter(address -> address.hasFamilyOf(result.from().ip()))
        .forEach(address -> peers.put(address, new KnownPeer(address, null)));
    for (Seed seed : result.reply().getSeedList()) {
      try {
        PeerAddress address = PeerAddress.of(seed.getIp().toByteArray(), seed.getPort());
        NodeId id = NodeId.ofBytes(seed.getNode().toByteArray());
        peers.put(address, new KnownPeer(address, id));
      } catch (IllegalArgumentException e) {
        // Skip a malformed seed.
      }
    }
    return List.copyOf(peers.values());
  }

  static JoinToken token(String text) {
    try {
      return JoinToken.parse(text);
    } catch (InvalidTokenException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  static JoinRequest.Builder message(
      JoinToken token, CertificateRequest request, String name, WeftConfig settings) {
    return JoinRequest.newBuilder()
        .setTokenId(token.id())
        .setSecret(token.secret())
        .setCertificateRequest(ByteString.copyFrom(request.encoded()))
        .setName(name)
        .setFeatureLevel(settings.registry().maxFeatureLevel());
  }

  static JoinResult requestJoin(
      List<PeerAddress> addresses, SslContext tls, JoinRequest.Builder request) {
    byte[] message = request.build().toByteArray();
    List<String> failures = new ArrayList<>();
    boolean reached = false;
    for (PeerAddress address : addresses) {
      try {
        JoinReply reply = JoinReply.parseFrom(requestJoin(address, tls, message));
        if (!reply.getError().isEmpty()) {
          throw new ApiException(ErrorKind.REFUSED, reply.getError());
        }
        return new JoinResult(address, reply);
      } catch (InvalidProtocolBufferException e) {
        reached = true;
        failures.add("cannot join through " + address + ": malformed response");
      } catch (NotReachedException e) {
        failures.add(String.valueOf(e.getMessage()));
      } catch (IOException e) {
        reached = true;
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    String why = String.join("; ", failures);
    throw reached
        ? new ApiException(ErrorKind.REFUSED, why)
        : new ApiException(
            ErrorKind.UNREACHABLE,
            why
                + ": check the address, that 'weft agent' runs there, and that its gossip port is"
                + " open for TCP; an agent listens only on the address that it advertises, so if that host has several, set 'advertise' there");
  }

  private static byte[] requestJoin(PeerAddress address, SslContext tls, byte[] message)
      throws IOException {
    for (int left = JOIN_TRIES; ; left--) {
      try {
        return JoinClient.ask(address, tls, message, JOIN_TIMEOUT_MILLIS);
      } catch (CutOffException e) {
        if (left == 1) {
          throw e;
        }
      }
    }
  }

  /** Verifies that the certificate is for this key and is signed by the pinned CA. */
  private static NodeIdentity identity(
      JoinReply reply, KeyPair keys, JoinToken token, NodeId expected) {
    try {
      X509Certificate ca = certificate(reply.getCaCertificate());
      X509Certificate own = certificate(reply.getCertificate());
      NodeCertificate subject = NodeCertificate.of(own);
      if (!ClusterCa.fingerprint(ca).equals(token.caFingerprint())
          || !subject.id().equals(expected)) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "the join response does not match this host's key; nothing was saved");
      }
      own.verify(ca.getPublicKey());
      return new NodeIdentity(
          expected, subject.name(), subject.cluster(), keys.getPrivate(), own, ca, null);
    } catch (java.security.GeneralSecurityException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "the join response contains no valid certificate", e);
    }
  }

  private static GossipKeys keyring(JoinReply reply) {
    try {
      return KeyringFile.decode(reply.getKeyring().toByteArray());
    } catch (IllegalArgumentException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "the join response contains no valid gossip keyring", e);
    }
  }

  private static X509Certificate certificate(ByteString der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(der.toByteArray()));
  }

  static MembershipView view(NodeIdentity identity, WeftConfig settings) {
    return new MembershipView(
        identity.id().hex(), identity.cluster(), settings.dataDir().toString());
  }
}
