package io.weft.node.http;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a public method an API operation. Routing, input validation and the OpenAPI document all
 * derive from it.
 *
 * <p>The method name is the operation ID. A parameter without {@link Param} is the JSON body. The
 * result is a record, or a CompletableFuture of one. Each request runs on its own virtual thread
 * and may block; it reports user errors with {@code ApiException}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Route {
  /** The HTTP method and path, with at most one variable: <code>DELETE /v1/things/{name}</code>. */
  String value();

  String summary();

  String description();

  /** Refuses nulls and duplicate keys, for bodies in which an absent key grants more access. */
  boolean exactBody() default false;

  /** Stops at its next read or check if the client disconnects. A GET always does. */
  boolean cancellable() default false;

  /** Streams the event log instead when the client requests Server-Sent Events. */
  boolean streamsEvents() default false;
}
