package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.hosts.KeptReceipts;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.CardTls;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Synchronizes backup receipts (signed statements that a backup's file exists) between this machine
 * and the coordinator. Each machine keeps what it has seen, so a coordinator that was lost gets
 * them back from the next {@code status}.
 */
public record ReceiptExchange(RingFolder folder, Ring ring) {
  private static final String PATH = "/v1/backup-receipts";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Returns the receipts of this machine and of the coordinator, and changes nothing. */
  public CopyReceipts read(ApiClient api) throws InterruptedException {
    return kept().with(ring, fetch(api).orElse(List.of()));
  }

  /** As {@link #read}, and gives each side the receipts that it lacks. */
  public CopyReceipts exchange(ApiClient api) throws InterruptedException {
    Optional<List<String>> theirs = fetch(api);
    CopyReceipts all = keep(theirs.orElse(List.of()));
    if (theirs.isPresent()) {
      List<String> lacking =
          all.texts().stream()
              .filter(text -> !theirs.get().contains(text) && isAcceptable(text))
              .toList();
      var _ = send(lacking, api.connections().connections());
    }
    return all;
  }

  /**
   * Stores receipts, and sends them to a coordinator. A failure to send is only reported, because
   * the backups themselves are intact.
   */
  void deliver(List<String> receipts, Listener listener) throws IOException, InterruptedException {
    var _ = keep(receipts);
    send(receipts, coordinators())
        .ifPresent(why ->
            listener.progress(
                "no coordinator took the receipt (%s); if 'countersign status' shows the copy as unconfirmed, run 'countersign backup verify FILE' there"
                    .formatted(why)));
  }

  /**
   * Signs and delivers a receipt for each verified backup, as its party or else as this machine's
   * requester.
   */
  public void confirm(List<BackupFile> files, Listener listener)
      throws IOException, InterruptedException {
    List<String> receipts = new ArrayList<>();
    for (BackupFile file : files) {
      String copy = file.header().copy();
      if (copy.startsWith(RenewingBackups.ID_PREFIX)) {
        if (!folder.nodeNames().contains(file.header().party())) {
          sign(this::requester, copy, tagged(file)).ifPresent(receipts::add);
        }
      } else if (!copy.startsWith(HotStandbys.ID_PREFIX)) {
        Ring.Party party = ring.party(file.header().party()).orElseThrow();
        sign(() -> PartyDirectories.sources(folder, party), copy, file.fingerprint())
            .or(() -> sign(this::requester, copy, file.fingerprint()))
            .ifPresentOrElse(
                receipts::add,
                () ->
                    listener.progress(
                        "this machine can sign no receipt for %s; that of %s or of a requester can"
                            .formatted(file.path(), party.name())));
      }
    }
    if (!receipts.isEmpty()) {
      deliver(receipts, listener);
    }
  }

  /**
   * Delivers a node's receipt for its renewing backup.
   *
   * @throws AdminException if no coordinator takes the receipt
   */
  public void confirmRenewed(Custody.Copy copy, RenewalReport report)
      throws IOException, InterruptedException {
    Optional<String> failure = send(List.of(keepRenewed(copy, report)), coordinators());
    if (failure.isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          "the file is in the store, but no coordinator took its receipt (%s): let this host reach the coordinator's API"
              .formatted(failure.get()));
    }
  }

  /** Returns the receipt for a report. An unchanged one needs no key, and so no HSM. */
  String keepRenewed(Custody.Copy copy, RenewalReport report) {
    CopyReceipts known = kept();
    if (known.own(copy).filter(last -> last.file().equals(report.text())).isEmpty()) {
      Ring.Party node = PartyDirectories.requireEligible(ring, copy.party());
      try (NodeKeys keys =
          NodeKeys.open(PartyDirectories.sources(folder, node), Clock.systemUTC())) {
        Instant time = report.timeAfter(known.own(copy), Instant.now());
        known =
            keep(
                List.of(
                    CopyReceipt.sign(
                        ring, copy.id(), report.text(), node.name(), keys.identity(), time)));
      }
    }
    return known
        .ownText(copy)
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "the record does not list this host's identity key of "
                    + copy.party()
                    + ": see 'countersign status'"));
  }

  /** Tells a coordinator that a hot standby could take over with this file. Returns any failure. */
  public Optional<String> confirmStandby(BackupFile file) throws InterruptedException {
    try (NodeKeys keys = NodeKeys.openCached(folder.clientConfig(), Clock.systemUTC())) {
      String receipt =
          CopyReceipt.sign(
              ring,
              file.header().copy(),
              file.fingerprint(),
              requester().party(),
              keys.identity(),
              Instant.now());
      return send(List.of(receipt), coordinators());
    } catch (ConfigException | IOException e) {
      return Optional.of(Causes.of(e));
    }
  }

  private String tagged(BackupFile file) {
    Custody.Copy copy = ring.policy().custody().copy(file.header().copy()).orElseThrow();
    return file.fingerprint() + CopyEntries.contentTag(ring, KnownRing.sealedAt(file), copy);
  }

  /**
   * Withdraws the receipts of the copies that are about to be listed. One that was destroyed and
   * forgotten gets the same id again.
   */
  void withdraw(List<Custody.Copy> copies) throws IOException, InterruptedException {
    List<String> fresh = copies.stream().map(Custody.Copy::id).filter(id -> !isListed(id)).toList();
    if (!fresh.isEmpty()) {
      NodeKeys.Sources own = requester();
      try (NodeKeys keys = NodeKeys.open(own, Clock.systemUTC())) {
        deliver(
            fresh.stream()
                .map(id ->
                    CopyReceipt.sign(ring, id, "", own.party(), keys.identity(), Instant.now()))
                .toList(),
            Listener.SILENT);
      }
    }
  }

  private NodeKeys.Sources requester() {
    return NodeConfigReader.readClient(folder.clientConfig()).sources();
  }

  private Optional<String> sign(Supplier<NodeKeys.Sources> signer, String copy, String file) {
    try (NodeKeys keys = NodeKeys.open(signer.get(), Clock.systemUTC())) {
      return Optional.of(
          CopyReceipt.sign(ring, copy, file, signer.get().party(), keys.identity(), Instant.now()));
    } catch (ConfigException notHere) {
      return Optional.empty();
    }
  }

  private boolean isAcceptable(String receipt) {
    try {
      return isListed(CopyReceipt.verified(receipt, ring).copy());
    } catch (EvidenceException withdrawalByFormerKey) {
      return false;
    }
  }

  private boolean isListed(String copy) {
    return ring.policy().custody().copy(copy).isPresent();
  }

  private Optional<List<String>> fetch(ApiClient api) throws InterruptedException {
    if (ring.policy().custody().copies().isEmpty()) {
      return Optional.empty();
    }
    try {
      byte[] answer = api.connections().get(PATH, Duration.ZERO);
      return Optional.of(
          Json.readIgnoringUnknown("api", answer, CopyReceipts.Listing.class).receipts());
    } catch (ClientException unreachable) {
      return Optional.empty();
    }
  }

  /**
   * Sends receipts to the first coordinator that accepts them. Returns the last failure if none
   * does.
   */
  private static Optional<String> send(List<String> receipts, List<CoordinatorConnection> lines)
      throws InterruptedException {
    String why = "this machine knows the address of none";
    for (CoordinatorConnection line : lines) {
      try {
        for (String receipt : receipts) {
          byte[] _ =
              line.send(
                  PATH + "?receipt=" + receipt,
                  TIMEOUT,
                  call -> call.POST(HttpRequest.BodyPublishers.noBody()));
        }
        return Optional.empty();
      } catch (ClientException e) {
        why = String.valueOf(e.getMessage());
      }
    }
    return Optional.of(why);
  }

  /**
   * Returns connections to the coordinators. No record has their API addresses, so these come from
   * local configuration or a site's usual port. TLS pins each coordinator's key, which makes a
   * wrong address harmless.
   */
  private List<CoordinatorConnection> coordinators() throws IOException {
    Map<String, Endpoint> apis = new LinkedHashMap<>();
    if (!RingSites.names(ring).isEmpty()) {
      ring.inForce(Role.COORDINATOR)
          .forEach(one -> apis.put(one.name(), Site.usualApi(Endpoint.parse(one.address()))));
    }
    for (NodeConfig node : RingHome.nodes(folder, Listener.SILENT)) {
      if (node.part() instanceof NodeConfig.CoordinatorPart coordinator) {
        apis.put(node.node(), coordinator.api());
      } else if (node.part() instanceof NodeConfig.ServicePart service) {
        service.api().forEach(one -> apis.put(one.name(), one.api()));
      }
    }
    try {
      NodeConfigReader.readClient(folder.clientConfig())
          .coordinators()
          .forEach(one -> apis.put(one.name(), one.api()));
    } catch (ConfigException noRequester) {
      // Without a requester, the addresses found above are used.
    }
    return apis.entrySet().stream()
        .map(one ->
            new CoordinatorConnection(
                one.getKey(),
                one.getValue().toString(),
                CardTls.pinnedBy(ring, one.getKey(), Clock.systemUTC())))
        .toList();
  }

  private CopyReceipts kept() {
    return new KeptReceipts(folder, ring).read();
  }

  private CopyReceipts keep(List<String> more) {
    CopyReceipts before = kept();
    CopyReceipts all = before.with(ring, more);
    try {
      if (!all.texts().equals(before.texts())) {
        PrivateFiles.replace(
            new KeptReceipts(folder, ring).file(), String.join("\n", all.texts()) + "\n");
      }
    } catch (IOException readOnly) {
      // The coordinator keeps them too.
    }
    return all;
  }
}
