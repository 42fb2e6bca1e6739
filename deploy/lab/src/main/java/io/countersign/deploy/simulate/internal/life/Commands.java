package io.countersign.deploy.simulate.internal.life;

import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.restoring.RestoreRecord;
import io.countersign.admin.internal.changes.device.HolderSettings;
import io.countersign.admin.internal.changes.device.NewDevice;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.assessment.internal.Step;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the commands of cures in a {@link Life}. The admin library drafts their records, and the
 * simulator stands in for files and HTTP.
 */
final class Commands {
  /** The time in which running devices report a change. */
  static final Duration REPORTED = Duration.ofSeconds(3);

  private static final Duration RESHARING = Duration.ofSeconds(8);
  private static final int UNLOCKS = 3;

  private final Cast cast;

  private final Staffing staffing;

  Commands(Cast cast, Staffing staffing) {
    this.cast = cast;

    this.staffing = staffing;
  }

  /** Returns true if the command would exit with 0. */
  boolean run(Step step) {
    Typed typed = Typed.of(step.command());
    List<String> operands = typed.operands();
    return switch (typed.name()) {
      case "ring join" -> true; // A simulated device's keys follow from its name.
      case "status" -> true; // The operator asks again after each plan.
      case "ring renew" -> cast.administrator().renewCards();
      case "ring take" -> cast.administrator().finishBegun();
      case "member add" -> staffing.enrol();
      case "member add-role" -> staffing.giveRole(operands.get(0), typed.values("--holders"));
      case "member revoke" ->
          cast.administrator().revoke(operands.get(0), Set.copyOf(typed.values("--lose-key")));
      case "key delete" -> change(typed, ring -> Changes.deleteKey(ring, operands.get(0)));
      case "key unlock" -> cast.requester().unlock(operands.get(0));
      case "key refresh" ->
          order(
                  typed,
                  (ring, order) ->
                      keys(ring, typed.has("--all") ? living(ring) : operands)
                          .forEach(order::refresh))
              && follow();
      case "key reshare" -> reshare(typed);
      case "device add" -> add(typed);
      case "device remove" -> remove(typed);
      case "device replace" -> replace(typed);
      case "backup" -> change(typed, ring -> listing(ring, backups(ring, plan(typed))));
      case "backup seal" ->
          typed.has("--follow")
              ? cast.renewals().follow(cast.machines().device(step.node()))
              : cast.copies().seal(cast.machines().device(operands.get(0)));
      case "backup restore" -> restore(step.node(), typed.has("--partial"));
      case "backup restore confirm" -> confirm(typed);
      default -> throw cast.calls().broken("I9", "the cure", "repairs nothing: " + step.line());
    };
  }

  private boolean change(Typed typed, Function<Ring, RingChange> change) {
    return cast.administrator().changeAlone(typed.name() + " " + typed.operands(), change);
  }

  private boolean order(Typed typed, BiConsumer<Ring, Order> wanted) {
    return change(
        typed,
        ring -> {
          Order order =
              new Order(
                  ring, new HolderSettings(typed.values("--approvers"), typed.number("--quorum")));
          wanted.accept(ring, order);
          return order.change();
        });
  }

  private static List<Ring.KeySet> keys(Ring ring, List<String> names) {
    return names.stream().map(name -> ring.key(name).orElseThrow()).toList();
  }

  private static List<String> living(Ring ring) {
    return ring.keys().stream().filter(key -> !key.deleted()).map(Ring.KeySet::name).toList();
  }

  private boolean reshare(Typed typed) {
    if (typed.has("--cancel")) {
      return order(typed, (ring, order) -> keys(ring, typed.operands()).forEach(order::cancel));
    }
    return order(
            typed,
            (ring, order) -> {
              for (Ring.KeySet key : keys(ring, typed.operands())) {
                order.reshare(
                    key,
                    typed.number("--threshold").orElse(key.record().threshold()),
                    typed.has("--devices") ? typed.values("--devices") : Order.devices(ring, key));
              }
            })
        && follow();
  }

  private boolean add(Typed typed) {
    List<String> joining = typed.operands().stream().map(Commands::joining).toList();
    return order(
            typed,
            (ring, order) -> {
              String model = Order.devices(ring, ring.swa()).get(0);
              joining.forEach(name -> order.register(device(name), model));
              keys(ring, typed.values("--key"))
                  .forEach(key -> order.add(key, joining, typed.number("--threshold")));
            })
        && follow();
  }

  private boolean remove(Typed typed) {
    List<String> down = inState("down");
    return order(
            typed,
            (ring, order) ->
                order
                    .remove(typed.operands(), typed.number("--threshold"))
                    .dismiss(typed.operands(), typed.has("--revoke-now"), down))
        && follow();
  }

  private boolean replace(Typed typed) {
    String old = typed.operands().get(0);
    String with = joining(typed.values("--with").get(0));
    List<String> down = inState("down");
    return order(
            typed,
            (ring, order) ->
                order
                    .register(device(with), old)
                    .replace(old, with)
                    .dismiss(List.of(old), typed.has("--revoke-now"), down))
        && follow();
  }

  private static String joining(String file) {
    return file.replace(".join", "");
  }

  private static NewDevice device(String name) {
    return new NewDevice(
        name, List.of(DerivedKeys.of(name, 0).entry(Role.DEVICE)), "", List.of(), List.of());
  }

  private List<String> inState(String state) {
    return cast.requester().status().stream()
        .flatMap(status -> status.devices().stream())
        .filter(device -> device.state().equals(state))
        .map(StatusView.DeviceView::name)
        .toList();
  }

  /** Waits for the orders, and files the unlock requests that they need. */
  private boolean follow() {
    cast.machines().startNewDevices();
    for (int i = 0; i < UNLOCKS && !cast.calls().await(this::isQuiet, REPORTED); i++) {
      cast.machines().ring().keys().stream()
          .filter(key -> !key.deleted())
          .forEach(key -> cast.requester().unlock(key.name()));
      cast.calls().await(this::isQuiet, RESHARING);
    }
    return isQuiet();
  }

  boolean isQuiet() {
    Custody custody = cast.machines().ring().policy().custody();
    return custody.reshares().isEmpty() && custody.leaving().isEmpty();
  }

  /** Returns the plan with approvers for its placeholders, because a life has no other people. */
  private BackupPlan plan(Typed typed) {
    List<String> named = typed.values("--custodians");
    List<String> custodians =
        Stream.concat(
                named.stream().filter(name -> !name.matches("NAMES|ENROLMENT.*")),
                cast.people().humans().stream())
            .distinct()
            .limit(Math.max(named.size(), typed.number("--need").orElse(0)))
            .toList();
    return new BackupPlan(
        typed.operands(),
        custodians,
        typed.number("--need"),
        Optional.empty(),
        /* hot= */ false,
        typed.has("--renew"));
  }

  static List<Custody.Copy> backups(Ring ring, BackupPlan plan) {
    try {
      return plan.copies(ring, BackupPlan.WordsCheck.NONE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static RingChange listing(Ring ring, List<Custody.Copy> copies) {
    RingChange change = RingChange.of(ring);
    copies.stream()
        .filter(copy -> ring.policy().custody().copy(copy.id()).isEmpty())
        .forEach(copy -> change.custody(custody -> custody.with(copy)));
    return change;
  }

  private boolean restore(String device, boolean partial) {
    List<DiskCopies.Backup> newestFirst = new ArrayList<>(cast.copies().backupsOf(device));
    Collections.reverse(newestFirst);
    Node node = cast.machines().device(device);
    return newestFirst.stream().anyMatch(backup -> cast.copies().restore(backup, partial))
        && cast.calls().await(node::isUp, Nemesis.RESTORING.multipliedBy(2));
  }

  private boolean confirm(Typed typed) {
    List<String> up = inState("up");
    return change(
            typed,
            ring -> {
              List<Ticket> tickets =
                  ring.inForce(Role.DEVICE).stream()
                      .flatMap(device -> cast.copies().unlisted(ring, device.name()).stream())
                      .toList();
              return RestoreRecord.listing(
                  ring,
                  tickets,
                  typed.has("--no-refresh")
                      ? List.of()
                      : RestoreRecord.refreshable(ring, tickets, up, line -> {}));
            })
        && follow();
  }
}
