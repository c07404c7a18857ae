package io.weft.runtimes.docker.plugin;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.weft.node.api.ApiException;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One call of Docker's plugin protocol, a JSON POST. Each has its own connection, because a
 * stopping agent could not close an idle one without the risk of cutting off a call.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the engine retries when a connection fails
public final class PluginHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(PluginHandler.class);

  /** Responds to a driver call; null if it is unknown. */
  private interface Calls {
    @Nullable JsonNode call(String path, JsonNode request) throws IOException;
  }

  private final Calls calls;
  private final Runnable activated;
  private final Executor workers;

  public PluginHandler(NetworkDriver network, IpamDriver ipam, Executor workers) {
    this((path, request) -> drive(network, ipam, path, request), network::activate, workers);
  }

  private PluginHandler(Calls calls, Runnable activated, Executor workers) {
    this.activated = activated;
    this.calls = calls;
    this.workers = workers;
  }

  /** Stands in for the agent, since the engine waits for its driver to remove anything. */
  public static PluginHandler removalsOnly(Executor workers) {
    return new PluginHandler(
        (path, _) ->
            switch (path) {
              case "/NetworkDriver.RevokeExternalConnectivity",
                  "/NetworkDriver.Leave",
                  "/NetworkDriver.DeleteEndpoint",
                  "/NetworkDriver.DeleteNetwork",
                  "/IpamDriver.ReleasePool",
                  "/IpamDriver.ReleaseAddress" ->
                  Engine.JSON.createObjectNode();
              default -> throw new IOException("Weft is down: run 'weft up'");
            },
        () -> {},
        workers);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    String path = request.uri();
    byte[] body = ByteBufUtil.getBytes(request.content());
    workers.execute(
        () -> context.writeAndFlush(respond(path, body)).addListener(ChannelFutureListener.CLOSE));
  }

  private FullHttpResponse respond(String path, byte[] body) {
    try {
      JsonNode result = call(path, Engine.JSON.readTree(body));
      // Docker takes 404 to mean that an optional call is not needed.
      return result == null
          ? error(HttpResponseStatus.NOT_FOUND, "unknown call")
          : response(HttpResponseStatus.OK, result);
    } catch (ApiException | IllegalArgumentException | IOException | JacksonException e) {
      return error(HttpResponseStatus.INTERNAL_SERVER_ERROR, e.getMessage());
    } catch (RuntimeException e) {
      LOG.warn("event=docker-call-failed call={}", path, e);
      return error(
          HttpResponseStatus.INTERNAL_SERVER_ERROR, e.getMessage() + "; see the agent's log");
    }
  }

  private @Nullable JsonNode call(String path, JsonNode request) throws IOException {
    ObjectNode result = Engine.JSON.createObjectNode();
    switch (path) {
      case "/Plugin.Activate" -> {
        activated.run();
        result.putArray("Implements").add("NetworkDriver").add("IpamDriver");
      }
      // Global scope needs Swarm or an external store; NetworkController takes its place.
      case "/NetworkDriver.GetCapabilities" ->
          result.put("Scope", "local").put("ConnectivityScope", "global");
      case "/IpamDriver.GetDefaultAddressSpaces" ->
          result
              .put("LocalDefaultAddressSpace", EngineNetwork.DRIVER)
              .put("GlobalDefaultAddressSpace", EngineNetwork.DRIVER);
      case "/IpamDriver.GetCapabilities",
          "/NetworkDriver.DiscoverNew",
          "/NetworkDriver.DiscoverDelete" -> {}
      default -> {
        return calls.call(path, request);
      }
    }
    return result;
  }

  private static @Nullable JsonNode drive(
      NetworkDriver network, IpamDriver ipam, String path, JsonNode request) throws IOException {
    ObjectNode result = Engine.JSON.createObjectNode();
    switch (path) {
      case "/NetworkDriver.CreateNetwork" -> network.createNetwork(request);
      case "/NetworkDriver.DeleteNetwork" -> network.deleteNetwork(request);
      case "/NetworkDriver.CreateEndpoint" -> result = network.createEndpoint(request);
      case "/NetworkDriver.Join" -> result = network.join(request);
      case "/NetworkDriver.EndpointOperInfo" -> network.endpointInfo(request);
      case "/NetworkDriver.ProgramExternalConnectivity" ->
          network.programExternalConnectivity(request);
      case "/NetworkDriver.RevokeExternalConnectivity" ->
          network.revokeExternalConnectivity(request);
      case "/NetworkDriver.Leave" -> network.leave(request);
      case "/NetworkDriver.DeleteEndpoint" -> network.deleteEndpoint(request);
      case "/IpamDriver.RequestPool" -> result = ipam.requestPool(request);
      case "/IpamDriver.ReleasePool" -> ipam.releasePool(request);
      case "/IpamDriver.RequestAddress" -> result = ipam.requestAddress(request);
      case "/IpamDriver.ReleaseAddress" -> ipam.releaseAddress(request);
      default -> result = null;
    }
    return result;
  }

  private static FullHttpResponse error(HttpResponseStatus status, @Nullable String message) {
    return response(status, Engine.JSON.createObjectNode().put("Err", "weft: " + message));
  }

  private static FullHttpResponse response(HttpResponseStatus status, JsonNode body) {
    byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(bytes));
    response
        .headers()
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
        .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
        .setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
    return response;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
