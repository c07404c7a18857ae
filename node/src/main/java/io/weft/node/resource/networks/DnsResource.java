package io.weft.node.resource.networks;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.DnsRecordsView;
import io.weft.node.api.view.DnsRequest;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.dns.ChangeDns;
import io.weft.overlay.registry.dns.ChangeDns.Action;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the networks' custom DNS records and forwarded zones. */
public record DnsResource(CoreClient calls) {
  @Route(
      value = "GET /v1/records",
      summary = "List custom DNS records and forwarded zones",
      description = "One item per network, name and type.")
  public DnsRecordsView listDnsRecords(
      @Param(name = "local", description = Param.LOCAL) boolean local,
      @Param(name = "network", description = "Only this network.") @Nullable String network) {
    FreshnessView freshness = calls.freshness(local);
    var all = calls.registry(RegistryView::dnsRecords);
    return views(
        network == null ? all.values() : DnsRecordSet.of(all, calls.network(network).name()),
        freshness);
  }

  @Route(
      value = "POST /v1/records",
      summary = "Change custom DNS records or a forwarded zone",
      description =
          "The action is add, set or remove. A removal without values or a type removes them all."
              + " Returns the name's records after the change.")
  public DnsRecordsView changeDnsRecords(DnsRequest request) {
    Action action =
        switch (request.action()) {
          case "add" -> Action.ADD;
          case "set" -> Action.SET;
          case "remove" -> Action.REMOVE;
          default -> throw new ApiException(ErrorKind.USAGE, "action must be add, set or remove");
        };
    String type = request.type();
    if (type == null && (action != Action.REMOVE || !request.values().isEmpty())) {
      throw new ApiException(ErrorKind.USAGE, "give the type of the records");
    }
    String network = calls.network(request.network()).name();
    DnsRecordSet set;
    try {
      set =
          new DnsRecordSet(
              network,
              request.name(),
              type == null ? DnsRecordSet.Type.A : DnsRecordSet.Type.parse(type),
              request.values());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, InputText.excerpt(String.valueOf(e.getMessage())), e);
    }
    if (type == null) {
      removeEveryType(network, set.name());
    } else {
      submit(new ChangeDns(action, set));
    }
    return views(named(network, set.name()), FreshnessView.CURRENT);
  }

  private void removeEveryType(String network, String name) {
    var _ = calls.<Long>await(HostInput.Confirm::new);
    List<DnsRecordSet> sets = named(network, name);
    if (sets.isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "'%s' has no custom records; see 'weft dns ls %s'".formatted(name, network));
    }
    sets.forEach(set -> submit(new ChangeDns(Action.REMOVE, set.withValues(List.of()))));
  }

  private void submit(ChangeDns change) {
    var _ = calls.<CommandResult.Answer>await(reply -> new HostInput.Submit(change, reply));
  }

  private List<DnsRecordSet> named(String network, String name) {
    return DnsRecordSet.of(calls.registry(RegistryView::dnsRecords), network).stream()
        .filter(set -> set.name().equals(name))
        .toList();
  }

  private static DnsRecordsView views(Collection<DnsRecordSet> sets, FreshnessView freshness) {
    return new DnsRecordsView(
        sets.stream().map(DnsResource::view).toList(), freshness.stale(), freshness.ageSeconds());
  }

  public static DnsRecordView view(DnsRecordSet set) {
    return new DnsRecordView(
        set.id().name(), set.network(), set.name(), set.type().name(), set.values());
  }
}
