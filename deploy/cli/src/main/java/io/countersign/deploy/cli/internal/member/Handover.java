package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and steps that the commands for join requests share: confirming the requests' words
 * before the change, and delivering the records to the new parties after it.
 */
final class Handover {
  @Option(
      names = "--local",
      description =
          "Generate the keys and install the party on this machine, for a local ring. Give its NAME"
              + " instead of a file.")
  private boolean local;

  @Mixin private JoinOptions join = new JoinOptions();

  /** Returns the handover to a party on this machine. */
  static Handover local() {
    Handover handover = new Handover();
    handover.local = true;
    return handover;
  }

  boolean isLocal() {
    return local;
  }

  /** Reads join requests, and has those confirmed that the ring does not list yet. */
  List<JoinRequest> read(List<String> files, Ring ring, boolean nonInteractive) throws IOException {
    List<JoinRequest> requests = new ArrayList<>();
    for (String file : files) {
      requests.add(JoinRequest.read(Path.of(file)));
    }
    join.confirm(
        requests.stream()
            .map(
                one ->
                    new JoinOptions.Claim(
                        one.name(), one.words(), PartyChanges.isListed(ring, one)))
            .toList(),
        nonInteractive);
    return requests;
  }

  /**
   * Returns the join request of a party that is added on this machine. A repeated command gets the
   * same request, also once the party is installed.
   */
  static JoinRequest localRequest(Ring ring, Path home, String name, Role role) throws IOException {
    Newcomer newcomer = Newcomer.of(home, name);
    if (!newcomer.exists() && ring.party(name).isPresent()) {
      RingRecord.PartyEntry entry = PartyChanges.existing(ring, name);
      if (!entry.role().equals(role.label())) {
        throw new CommandFailure(
            ExitCode.REFUSED, "the ring has a party " + name + " already: choose another name");
      }
      return new JoinRequest(JoinRequest.VERSION, entry, "");
    }
    if (!newcomer.exists() || newcomer.request().role() != role) {
      List<Endpoint> free = PartyFiles.freeAddresses(2);
      newcomer.create(
          role,
          role == Role.REQUESTER ? "" : free.get(0).toString(),
          role == Role.COORDINATOR
                  || (role == Role.SERVICE && ServiceOptions.model(ring).isPresent())
              ? free.get(1).toString()
              : "",
          Clock.systemUTC().instant());
    }
    return newcomer.request();
  }

  /**
   * Arranges what happens once the record is signed.
   *
   * @param files the command's arguments, which the welcome file must not overwrite
   * @param into the home directory in which a local party is installed
   */
  void prepare(
      RingUpdater updater,
      RingOptions options,
      List<JoinRequest> requests,
      List<String> files,
      Path into,
      NodeSettings settings) {
    Optional<OutputFile> file =
        local && join.output().isEmpty()
            ? Optional.empty()
            : Optional.of(output(join.output(), requests.get(0).name(), files, options));
    Map<String, String> apis = new LinkedHashMap<>();
    Map<String, String> guards = new LinkedHashMap<>();
    requests.stream()
        .filter(request -> !request.api().isEmpty())
        .forEach(
            request ->
                (request.role() == Role.SERVICE ? guards : apis)
                    .put(request.name(), request.api()));
    updater.whenSigned(
        () -> {
          guards.keySet().removeIf(service -> updater.ring().guard(service).isEmpty());
          Welcome welcome =
              Welcome.of(updater.session(), updater.folder()).withApis(apis).withGuards(guards);
          if (file.isPresent()) {
            write(welcome, file.get(), updater.ring(), "node install").forEach(updater::report);
            if (!guards.isEmpty()) {
              Console.say(
                  "run that command on each heartbeat source's machine too, so that it sends to "
                      + String.join(", ", guards.keySet()));
            }
          }
          if (local) {
            updater.report(
                "installed",
                new Installer(into, welcome, updater.ring()).installNewcomers(settings));
          }
          new Installer(options.home(), welcome, updater.ring()).updateParties(apis);
        });
  }

  /** Checks the destination of a welcome file. It may replace only another welcome file. */
  static OutputFile output(String given, String stem, List<String> inputs, RingOptions options) {
    OutputFile file =
        OutputFile.of(
                given.isEmpty() ? OutputFile.derived(stem + ".welcome") : given,
                OutputFile.Existing.KEEP,
                inputs.stream().map(Path::of).toList())
            .apartFromJson(options.json());
    file.requireReplaceable(Handover::isWelcome);
    return file;
  }

  static boolean isWelcome(Octets start) {
    return new String(start.toByteArray(), StandardCharsets.US_ASCII)
        .contains("\"" + Welcome.TYPE + "\"");
  }

  /**
   * Writes a welcome file, says how to use it, and returns the fields of the JSON result.
   *
   * @param command the command that reads it on the other machine
   */
  static Map<String, Object> write(Welcome welcome, OutputFile file, Ring ring, String command)
      throws InterruptedException {
    String fingerprint = ring.genesis().hex();
    file.write(welcome.encoded(), Handover::isWelcome);

    Console.say(
        "%s is public. On the other machine, run: countersign %s %s --fingerprint %s"
            .formatted(file, command, file, fingerprint));
    return Map.of("welcome", file.toString(), "fingerprint", fingerprint);
  }

  /**
   * Refuses to change the only coordinator while a node is down. That node would never learn of the
   * change, because only a coordinator could tell it.
   */
  static void requireAllReachable(RingUpdater updater, String name) throws InterruptedException {
    if (!updater.ring().inForce(Role.COORDINATOR).stream()
        .map(Ring.Party::name)
        .toList()
        .equals(List.of(name))) {
      return;
    }
    StatusView status = updater.session().api().status();
    List<String> down =
        Stream.concat(
                status.devices().stream()
                    .filter(
                        one -> one.state().equals("down") || one.state().equals("record-differs"))
                    .map(StatusView.DeviceView::name),
                status.agents().stream()
                    .filter(one -> one.state().equals("down") && !one.node().isEmpty())
                    .map(StatusView.AgentView::node))
            .distinct()
            .toList();
    if (!down.isEmpty()) {
      throw new CommandFailure(
          ExitCode.CANNOT_SUCCEED,
          "nothing was changed: %s is the only coordinator, and these nodes would miss the change: %s. Start them; or add --force, and bring them the welcome file later"
              .formatted(name, String.join(", ", down)));
    }
  }
}
