package io.countersign.assessment.internal;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.restoring.RestoreRecord;
import io.countersign.assessment.internal.SiteModel.Backup;
import io.countersign.assessment.internal.SiteModel.Node;
import io.countersign.assessment.internal.SiteModel.Store;
import io.countersign.assessment.internal.SiteModel.Token;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.ParseResult;

/**
 * Carries out commands on a {@link SiteModel}, as the real command line parses them. It refuses
 * what cannot work, but lacks the real commands' last checks against a loss: advice must not rely
 * on them.
 */
public final class SiteCommands {
  /** A command that would fail. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String why) {
      super(why);
    }
  }

  /** A command that works once the store is back. */
  static final class StoreAway extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  public record Call(String command, List<String> operands, Map<String, String> options) {
    public static Call parse(List<String> words) {
      String[] typed = words.toArray(String[]::new);
      ParseResult result = CountersignCommand.commandLine(typed).parseArgs(typed);
      List<String> names = new ArrayList<>();
      while (result.hasSubcommand()) {
        result = result.subcommand();
        names.add(result.commandSpec().name());
      }
      Map<String, String> options = new HashMap<>();
      result
          .matchedOptions()
          .forEach(
              one -> options.put(one.longestName(), String.join(",", one.originalStringValues())));
      return new Call(
          String.join(" ", names),
          result.matchedPositionalsSet().stream()
              .flatMap(one -> one.originalStringValues().stream())
              .toList(),
          options);
    }

    boolean has(String option) {
      return options.containsKey(option);
    }

    List<String> list(String option) {
      return Stream.ofNullable(options.get(option))
          .flatMap(all -> Stream.of(all.split(",")))
          .toList();
    }

    Token token() {
      return has("--token") ? Token.WORKS : Token.NONE;
    }
  }

  private static final Map<List<String>, Call> PARSED = new ConcurrentHashMap<>();

  private final SiteModel model;

  /**
   * The tokens of the devices that have keys and are not installed, by the name of their request.
   */
  private final Map<String, Token> requests = new HashMap<>();

  SiteCommands(SiteModel model) {
    this.model = model;
  }

  static void require(boolean holds, String why) {
    if (!holds) {
      throw new Refused(why);
    }
  }

  void run(String at, String line) {
    run(at, List.of(line.split(" ")));
  }

  /** Runs a command on the machine of a party. */
  void run(String at, List<String> words) {
    Call call = PARSED.computeIfAbsent(words, Call::parse);
    switch (call.command()) {
      case "status", "doctor", "node welcome", "node install", "backup verify" -> {}
      case "backup release" -> require(SiteModel.people(model.ring).contains(at), at + " has left");
      case "backup" -> backUp(call);
      case "backup seal" -> seal(at, call);
      case "backup restore" -> restore(at, call);
      case "backup restore confirm" -> confirm(call);
      case "key unlock" -> unlock(call.operands().get(0));
      case "key refresh", "key reshare" -> reshare(call);
      case "ring rebuild" -> rebuild(at, call);
      case "node replace" -> replaceInPlace(stem(call.operands().get(0)));
      case "ring join" -> join(at, call);
      case "device add" ->
          call.operands().forEach(file -> admit(stem(file), stem(file) + ".example", stem(file)));
      case "device replace" -> replace(call.operands().get(0), stem(call.list("--with").get(0)));
      case "device remove" -> remove(call);
      case "node protect" -> protect(model.node(call.operands().get(0)), call);
      case "member revoke" -> sign(call, was -> RingChange.of(was).revoke(call.operands().get(0)));
      case "node regroup" -> regroup(call);
      case "resume" -> model.paused = false;
      default -> throw new Refused("the model lacks this command");
    }
    model.settle();
  }

  private void regroup(Call call) {
    String source = call.list("--from").get(0);
    Node node = model.node(call.operands().get(0));
    model.group.regroup(node, source.equals("SOURCE") ? node : model.node(source));
  }

  private static String stem(String file) {
    return file.replaceFirst("\\..*", "");
  }

  private void sign(Object label, Function<Ring, RingChange> draft) {
    require(model.signs(RingRecord.SWA), "the admin key cannot sign");
    model.change(label.toString(), draft);
  }

  private void backUp(Call call) {
    List<String> named = call.list("--custodians");
    BackupPlan plan =
        new BackupPlan(
            call.operands(),
            named.contains("NAMES") ? SiteModel.people(model.ring) : named,
            call.list("--need").stream().map(Integer::valueOf).findFirst(),
            Optional.empty(),
            /* hot= */ false,
            call.has("--renew"));
    sign(
        call,
        was -> {
          RingChange change = RingChange.of(was);
          try {
            plan.copies(was, BackupPlan.WordsCheck.NONE)
                .forEach(copy -> change.custody(all -> all.with(copy)));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return change;
        });
    if (call.has("--all") || call.operands().contains(TestRing.REQUESTER)) {
      sealOnce(model.node(TestRing.REQUESTER));
    }
  }

  private void seal(String at, Call call) {
    if (!call.has("--follow")) {
      call.operands().forEach(name -> sealOnce(model.node(name)));
      return;
    }
    String host = model.node(at).host;
    List<Node> nodes =
        model.neighbours(at).stream()
            .filter(one -> one.hasFiles && RenewingBackups.of(model.ring, one.name).isPresent())
            .toList();
    require(!nodes.isEmpty(), "no node there has a renewing backup");
    require(call.has("--via") || model.renewingHosts.contains(host), "the host has no store");
    model.renewingHosts.add(host);
    for (Node node : nodes) {
      requireSealable(node);
      require(node.ticket.isEmpty(), "no record lists the restore");
    }
    // If the store fails, the command says so, and the unit keeps trying.
  }

  private void requireSealable(Node node) {
    require(node.opensFiles(), "a node cannot open its files");
    require(!model.hasOldLock(node), "the lock is for earlier cards");
  }

  private void sealOnce(Node node) {
    requireSealable(node);
    Custody.Copy copy =
        model.ring.policy().custody().copiesOf(node.name).stream()
            .reduce((earlier, later) -> later)
            .filter(one -> CopyState.of(model.ring, one).current())
            .orElseThrow(() -> new Refused("no current copy is listed"));
    node.onMedia = Optional.of(model.seal(node, copy));
    if (!RenewingBackups.renews(copy)) {
      model.confirm(node, copy, "file");
    }
  }

  private void restore(String at, Call call) {
    if (call.has("--via") && model.store == Store.UNREACHABLE) {
      throw new StoreAway();
    }
    Map<Node, Backup> files = new LinkedHashMap<>();
    List<Node> unnamed =
        Stream.concat(
                Stream.of(model.node(at)),
                model.neighbours(at).stream().filter(one -> !one.opensFiles()))
            .distinct()
            .toList();
    for (String operand : withoutSurvivors(call)) {
      boolean isFile = operand.startsWith("FILE");
      Node node =
          isFile ? unnamed.get(Math.min(files.size(), unnamed.size() - 1)) : model.node(operand);
      Stream<Backup> found =
          isFile ? node.backups() : (call.has("--via") ? node.inStore : node.onHost).stream();
      if (node.ticket.isEmpty() || !node.hasFiles || call.has("--replace")) {
        files.put(
            node,
            found
                .filter(model::restores)
                .findFirst()
                .orElseThrow(() -> new Refused("no current file is there")));
        require(!node.hasFiles || call.has("--replace"), "the directory exists");
      }
    }
    if (call.has("--card") || call.has("--piece")) {
      require(
          call.has("--replace") || files.keySet().stream().noneMatch(one -> one.runs),
          "the node runs");
      files.forEach((node, file) -> putBack(node, file, call));
    }
  }

  /** A restore by name skips the nodes that still have their files, unless all have. */
  private List<String> withoutSurvivors(Call call) {
    List<String> lost =
        call.operands().stream()
            .filter(one -> one.startsWith("FILE") || !model.node(one).hasFiles)
            .toList();
    return call.has("--replace") || lost.isEmpty() ? call.operands() : lost;
  }

  private void putBack(Node node, Backup file, Call call) {
    require(
        call.has("--card")
            || call.list("--piece").stream()
                    .map(SiteCommands::stem)
                    .filter(file.custodians()::contains)
                    .count()
                >= file.copy().need(),
        "too few pieces fit the file");
    node.hasFiles = true;
    node.runs = true;
    node.token = model.devices().contains(node) ? call.token() : Token.NONE;
    node.lock = file.lock();
    String prefix =
        RenewingBackups.renews(file.copy())
            ? RenewingBackups.restorePrefix(file.sealedAt(), node.name)
            : "";
    node.ticket =
        Optional.of(
            new Ticket(node.name, file.copy().id(), prefix + node.name + model.ring.sequence()));
    if (call.has("--via")) {
      model.renewingHosts.add(node.host);
    }
  }

  private void confirm(Call call) {
    List<Ticket> tickets = model.nodes().stream().flatMap(one -> one.ticket.stream()).toList();
    List<String> up =
        model.devices().stream().filter(one -> one.runs).map(one -> one.name).toList();
    List<String> keys =
        call.has("--no-refresh")
            ? List.of()
            : RestoreRecord.refreshable(model.ring, tickets, up, Listener.SILENT);
    sign(List.of(tickets, keys), was -> RestoreRecord.listing(was, tickets, keys));
    model.nodes().forEach(one -> one.ticket = Optional.empty());
  }

  private void unlock(String key) {
    require(model.answers() && model.isLocked(key), "no lock can be reached");
    model.holders(key).stream()
        .filter(one -> one.runs)
        .forEach(one -> one.lock = SiteModel.people(model.ring));
    model.held = model.ring.policy().custody().reshare(key).isPresent();
  }

  private void reshare(Call call) {
    sign(
        call,
        was -> {
          var order = SiteRecords.order(was);
          for (String name : call.has("--all") ? SiteRecords.KEYS : call.operands()) {
            Ring.KeySet key = was.key(name).orElseThrow();
            if (call.has("--cancel")) {
              order.cancel(key);
            } else if (call.has("--devices")) {
              order.reshare(key, 2, call.list("--devices"));
            } else {
              order.refresh(key);
            }
          }
          return order.change();
        });
    model.held = true; // The command asks for the unlocking that its orders need.
  }

  private void rebuild(String at, Call call) {
    if (call.has("--lost")) {
      Node lost = model.node(call.list("--lost").get(0));
      require(!lost.runs && !model.ring.revokes(lost.name), "the node runs, or is revoked");
      lost.hasFiles = false;
      lost.runs = model.group.members().equals(List.of(lost)); // As an interim coordinator.
      requests.put(lost.name, call.token());
    } else {
      install(at);
    }
  }

  private void replaceInPlace(String lost) {
    require(
        requests.containsKey(lost) && model.signs(RingRecord.SWA), "no such request can be signed");
    Node device = model.neighbours(lost).get(0);
    if (!device.hasFiles && !device.isNew) {
      String old = device.name;
      admit(old + "2", device.host, lost);
      sign("rebuild " + old, was -> SiteRecords.order(was).replace(old, old + "2").change());
    }
  }

  private void join(String at, Call call) {
    if (call.has("--site")) {
      requests.put(at, call.token());
    } else {
      require(model.ring.party(at).isPresent(), "no record lists the site");
      install(at);
    }
  }

  private void install(String at) {
    for (Node node : model.neighbours(at)) {
      if (!node.hasFiles && model.ring.keysOf(node.name).isEmpty()) {
        node.isNew = false;
        node.hasFiles = true;
        node.runs = true;
      }
    }
  }

  private void admit(String site, String host, String request) {
    require(
        requests.containsKey(request) && model.signs(RingRecord.SWA),
        "no such request can be signed");
    if (model.ring.party(site).isEmpty()) {
      model.ring = model.records.withSite(model.ring, site, host);
      for (String name : List.of(site, site + RingSites.SOURCE_SUFFIX)) {
        model.node(name).isNew = true;
        model.node(name).runs = false;
        model.node(name).hasFiles = false;
      }
      model.node(site).token = requests.getOrDefault(request, Token.NONE);
    }
  }

  private void replace(String old, String site) {
    admit(site, site + ".example", site);
    sign(
        List.of(old, site),
        was ->
            SiteRecords.order(was)
                .replace(old, site)
                .dismiss(List.of(old), /* now= */ false, List.of())
                .change());
  }

  private void remove(Call call) {
    sign(call, was -> SiteRecords.order(was).remove(call.operands(), Optional.empty()).change());
    call.operands().forEach(model::retire);
  }

  private static void protect(Node node, Call call) {
    require(!node.runs && node.opensFiles(), "the node runs, or cannot open its files");
    node.token = call.token();
  }
}
