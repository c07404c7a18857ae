package io.weft.node.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.weft.node.api.ApiException;
import io.weft.node.api.Json;
import io.weft.node.dashboard.DashboardAsset;
import io.weft.overlay.labels.DiscoveryQuery;
import io.weft.overlay.records.LabelGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to one request on the admin port, then closes the connection. */
final class AdminHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(AdminHandler.class);
  private static final String DASHBOARD = "/dashboard/";
  private static final String CONTENT_POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /**
   * The local values of the Host header, which is checked to stop DNS rebinding. Any port passes,
   * because an SSH tunnel may use its own.
   */
  private static final Pattern LOCAL_HOST =
      Pattern.compile("(?i)(localhost\\.?|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

  private final Supplier<AdminContent> content;
  private final boolean dashboardEnabled;
  private final boolean localClient;
  private final Executor worker;
  private boolean received;

  AdminHandler(
      Supplier<AdminContent> content,
      boolean dashboardEnabled,
      boolean localClient,
      Executor worker) {
    this.content = content;
    this.dashboardEnabled = dashboardEnabled;
    this.localClient = localClient;
    this.worker = worker;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (received) {
      return; // one request for each connection bounds the worker's queue
    }
    received = true;
    Executor executor = request.uri().startsWith("/healthz") ? Runnable::run : worker;
    executor.execute(() -> reply(context, request));
  }

  private void reply(ChannelHandlerContext context, HttpRequest request) {
    if (!context.channel().isActive()) {
      return;
    }
    FullHttpResponse response;
    try {
      response = respond(request);
    } catch (ApiException e) {
      response = text(HttpResponseStatus.SERVICE_UNAVAILABLE, e.line());
    } catch (IOException | RuntimeException e) {
      LOG.error("event=admin-request-failed", e);
      response =
          text(HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error; see the agent's log");
    }
    var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  private FullHttpResponse respond(HttpRequest request) throws IOException {
    if (!request.decoderResult().isSuccess()) {
      return text(HttpResponseStatus.BAD_REQUEST, "bad request");
    }
    if (!Set.of(HttpMethod.GET, HttpMethod.HEAD).contains(request.method())) {
      FullHttpResponse refusal =
          text(HttpResponseStatus.METHOD_NOT_ALLOWED, "this port is read-only");
      refusal.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
      return refusal;
    }
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    String path = uri.rawPath();
    return switch (path) {
      case "/healthz" -> text(HttpResponseStatus.OK, "ok");
      case "/readyz" ->
          content
              .get()
              .notReady()
              .map(why -> text(HttpResponseStatus.SERVICE_UNAVAILABLE, why))
              .orElseGet(() -> text(HttpResponseStatus.OK, "ready"));
      case "/metrics" ->
          response(
              HttpResponseStatus.OK,
              "text/plain; version=0.0.4",
              content.get().metrics().getBytes(StandardCharsets.UTF_8));
      case "/discovery/prometheus" -> discovery(request, uri, LabelGroup.PROMETHEUS);
      case "/discovery/traefik" -> discovery(request, uri, LabelGroup.TRAEFIK);
      case "/" -> dashboard(request, uri, "index.html");
      default ->
          path.startsWith(DASHBOARD)
              ? dashboard(request, uri, path.substring(DASHBOARD.length()))
              : notFound();
    };
  }

  private FullHttpResponse dashboard(HttpRequest request, QueryStringDecoder uri, String name)
      throws IOException {
    if (!dashboardEnabled) {
      return text(
          HttpResponseStatus.NOT_FOUND, "the dashboard is disabled: set admin.dashboard: true");
    }
    String host = String.join(",", request.headers().getAll(HttpHeaderNames.HOST));
    if (!localClient || !LOCAL_HOST.matcher(host).matches()) {
      return text(
          HttpResponseStatus.FORBIDDEN,
          "the dashboard is served only as localhost: from another machine, forward the admin port with 'ssh -L'");
    }
    if (!name.equals("state")) {
      return DashboardAsset.load(name)
          .map(asset ->
              response(
                  HttpResponseStatus.OK,
                  asset.type(),
                  asset.text().getBytes(StandardCharsets.UTF_8)))
          .orElseGet(AdminHandler::notFound);
    }
    String search;
    try {
      search = String.join(" ", uri.parameters().getOrDefault("search", List.of()));
    } catch (IllegalArgumentException _) {
      return text(HttpResponseStatus.BAD_REQUEST, "the query is not correctly percent-encoded");
    }
    return content
        .get()
        .dashboard(search, bearer(request))
        .map(AdminHandler::json)
        .orElseGet(() -> unauthorized("open the URL that 'weft dashboard' prints on this host"));
  }

  private static String bearer(HttpRequest request) {
    return request
        .headers()
        .get(HttpHeaderNames.AUTHORIZATION, "")
        .replaceFirst("(?i)^Bearer +", "");
  }

  private static FullHttpResponse json(Object document) {
    return response(HttpResponseStatus.OK, "application/json", Json.bytes(document));
  }

  private FullHttpResponse discovery(HttpRequest request, QueryStringDecoder uri, LabelGroup tool) {
    String token = bearer(request);
    DiscoveryQuery query;
    try {
      query = DiscoveryQuery.parse(tool, uri.parameters(), token);
    } catch (IllegalArgumentException e) {
      return text(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
    return content
        .get()
        .discover(query, token)
        .map(AdminHandler::json)
        .orElseGet(() ->
            unauthorized("send the bearer token that 'weft discovery enable' prints on this host"));
  }

  private static FullHttpResponse unauthorized(String remedy) {
    FullHttpResponse refusal = text(HttpResponseStatus.UNAUTHORIZED, remedy);
    refusal.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
    return refusal;
  }

  private static FullHttpResponse notFound() {
    return text(
        HttpResponseStatus.NOT_FOUND,
        "available paths: /, /healthz, /readyz, /metrics, /discovery/prometheus and /discovery/traefik");
  }

  private static FullHttpResponse text(HttpResponseStatus status, String line) {
    return response(status, "text/plain", (line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private static FullHttpResponse response(HttpResponseStatus status, String type, byte[] body) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type + "; charset=utf-8")
        .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_POLICY)
        .set("x-content-type-options", "nosniff")
        .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
        .set(HttpHeaderNames.CONNECTION, "close")
        .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    return response;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !received) {
      var _ = context.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
