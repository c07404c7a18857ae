package io.weft.node.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Dispatches requests to operations. Add all operations before serving. */
public final class Router {
  /** Implements an operation; returns its response or a CompletableFuture of it. */
  public interface Handler {
    Object handle(List<@Nullable Object> arguments);
  }

  private final Map<Operation, Handler> handlers = new LinkedHashMap<>();
  private final Map<String, UnaryOperator<byte[]>> raw = new HashMap<>();
  private final EventSource events;

  public Router(EventSource events) {
    this.events = events;
    add(this);
  }

  /** Adds every {@link Route} method of a resource. */
  public void add(Object resource) {
    for (Operation operation : Operation.of(resource.getClass())) {
      add(operation, arguments -> RequestBinder.invoke(operation.method(), resource, arguments));
    }
  }

  public void add(Operation operation, Handler handler) {
    handlers.put(operation, handler);
  }

  /** Serves a private protocol, which is not JSON and not in the OpenAPI document. */
  public void addRaw(String methodAndPath, UnaryOperator<byte[]> handler) {
    raw.put(methodAndPath, handler);
  }

  /** Serves a GET within this process. */
  public Object get(String pathAndQuery) {
    var uri = new QueryStringDecoder(pathAndQuery);
    Map<String, String> query = new HashMap<>();
    uri.parameters().forEach((key, values) -> query.put(key, values.getFirst()));
    return dispatch("GET", uri.path(), query, new byte[0]);
  }

  @Route(
      value = "GET /v1/openapi.json",
      summary = "Get the OpenAPI document",
      description = "Describes every operation of this agent.")
  public JsonNode getOpenApi() {
    return OpenApi.document(handlers.keySet());
  }

  EventSource events() {
    return events;
  }

  boolean streamsEvents(String path) {
    return handlers.keySet().stream()
        .anyMatch(o -> o.route().streamsEvents() && o.path().equals(path));
  }

  boolean isCancellable(String method, String path) {
    return method.matches("GET|HEAD")
        || handlers.keySet().stream()
            .anyMatch(
                o -> o.route().cancellable() && (method + " " + path).equals(o.route().value()));
  }

  /**
   * Runs a request and waits for its response. HEAD is routed as GET.
   *
   * @throws WrongMethodException if the path exists for other methods only
   */
  Object dispatch(String method, String path, Map<String, String> query, byte[] body) {
    UnaryOperator<byte[]> rawHandler = raw.get(method + " " + path);
    if (rawHandler != null) {
      return rawHandler.apply(body);
    }
    String routed = method.equals("HEAD") ? "GET" : method;
    TreeSet<String> allowed = new TreeSet<>();
    for (var entry : handlers.entrySet()) {
      Operation operation = entry.getKey();
      String variable = operation.match(path);
      if (variable == null) {
        continue;
      }
      if (operation.httpMethod().equals(routed)) {
        Object response =
            entry.getValue().handle(RequestBinder.arguments(operation, variable, query, body));
        return response instanceof CompletableFuture<?> future ? future.join() : response;
      }
      allowed.add(operation.httpMethod());
    }
    if (allowed.isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE, "unknown API path " + path + ": see /v1/openapi.json");
    }
    if (allowed.contains("GET")) {
      allowed.add("HEAD");
    }
    throw new WrongMethodException(method, path, String.join(", ", allowed));
  }
}
