package io.weft.overlay.endpoint;

import io.weft.linux.ip.InvalidAddressException;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.request.Refusal;
import io.weft.vxlan.desired.DeviceNames;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates requests to attach an endpoint. */
final class AttachValidator {
  /** The number of ID digits in an endpoint's device name, and in its default name. */
  static final int DEVICE_DIGITS = RecordLimits.MIN_ENDPOINT_ID_DIGITS;

  private static final Pattern ID =
      Pattern.compile(
          "[0-9a-f]{%d,%d}".formatted(DEVICE_DIGITS, RecordLimits.MAX_ENDPOINT_ID_DIGITS));

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

  private AttachValidator() {}

  static boolean isName(String name) {
    return name.length() <= RecordLimits.MAX_TEXT && NAME.matcher(name).matches();
  }

  /** The address that is asked for, or null for any. */
  static @Nullable IpAddress wanted(AttachOrder order) {
    String ip = order.ip();
    return ip == null ? null : IpAddress.parse(ip);
  }

  /** Validates the interface name and requested address; returns null if both are valid. */
  static @Nullable Refusal invalid(AttachOrder order) {

    if (!DeviceNames.isInterfaceName(order.ifName())) {
      return new Refusal(
          Refusal.Kind.INVALID,
          "'%s' is not a valid interface name: use 1 to %d characters without '/', ':' and spaces"
              .formatted(order.ifName(), DeviceNames.MAX_LENGTH));
    }
    try {
      wanted(order);
    } catch (InvalidAddressException e) {
      return new Refusal(Refusal.Kind.INVALID, String.valueOf(e.getMessage()));
    }
    return null;
  }

  static @Nullable Refusal invalid(String id, Metadata metadata) {
    if (!ID.matcher(id).matches()) {
      return new Refusal(
          Refusal.Kind.INVALID,
          "the endpoint's id '%s' is not %d to %d lowercase hexadecimal digits"
              .formatted(id, DEVICE_DIGITS, RecordLimits.MAX_ENDPOINT_ID_DIGITS));
    }
    if (!isName(metadata.name())
        || !metadata.aliases().stream().allMatch(AttachValidator::isName)) {
      return new Refusal(
          Refusal.Kind.INVALID,
          ("an endpoint's alias or name must be 1 to %d letters, digits, '.', '_' or '-', starting"
                  + " with a letter or digit")
              .formatted(RecordLimits.MAX_TEXT));
    }
    if (metadata.aliases().size() > RecordLimits.MAX_ALIASES
        || metadata.ports().size() > RecordLimits.MAX_PORTS) {
      return new Refusal(
          Refusal.Kind.INVALID,
          "an endpoint has at most %d aliases and %d ports"
              .formatted(RecordLimits.MAX_ALIASES, RecordLimits.MAX_PORTS));
    }
    return null;
  }

  /** Why the owner's existing endpoint does not satisfy the request, or null. */
  static @Nullable Refusal differs(EndpointRequest.Allocate request, LocalEndpoint existing) {
    IpAddress wanted = request.wanted();
    EndpointRecord record = existing.record();
    if (existing.networkName().equals(request.network())
        && (wanted == null || record.ips().contains(wanted.toInetAddress()))) {
      return null;
    }
    return new Refusal(
        Refusal.Kind.REFUSED,
        "endpoint '%s' already has %s on network %s; remove it first"
            .formatted(
                record.name(), IpAddress.of(record.ips().getFirst()), existing.networkName()));
  }

  /** The conflict between the request and an existing endpoint, or null. */
  static @Nullable Refusal taken(EndpointRequest.Allocate order, LocalEndpoint other) {
    String otherId = other.record().id();
    if (order.id().substring(0, DEVICE_DIGITS).equals(otherId.substring(0, DEVICE_DIGITS))) {
      return new Refusal(
          Refusal.Kind.REFUSED,
          "this host has an endpoint with the same id prefix as '%s'; choose another id"
              .formatted(order.id()));
    }
    if (order.owner().hasUniqueName()
        && other.owner().hasUniqueName()
        && order.metadata().name().equals(other.record().name())) {
      return new Refusal(
          Refusal.Kind.REFUSED,
          "this host already has an endpoint named '%s'; choose another name, or detach it"
              .formatted(order.metadata().name()));
    }
    return null;
  }
}
