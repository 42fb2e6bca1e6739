package io.countersign.deploy.simulate.internal.people;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.agent.Card;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.RecordReply;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.simulate.internal.fixture.KnownCard;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.CoordinatorNode;
import io.countersign.deploy.simulate.internal.site.JavaVerifier;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The requester and the people of a run. They talk to the honest coordinator only. */
public final class Approvers {
  private static final List<String> MODES = List.of("parallel", "parallel", "serial");

  private final World world;
  private final CoordinatorNode coordinator;
  private final Membership membership;
  private final PeopleChecker checker;
  private final Random random;
  private int questions;

  public Approvers(
      World world, CoordinatorNode coordinator, Membership membership, PeopleChecker checker) {
    this.world = world;
    this.coordinator = coordinator;
    this.membership = membership;
    this.checker = checker;
    this.random = world.random("approvers");
  }

  /** Creates a request for a new document. */
  public Matter request(String name, long validSeconds) {
    Octets document = Octets.of((name + " of " + world.seed()).getBytes(StandardCharsets.US_ASCII));
    String mode = MODES.get(random.nextInt(MODES.size()));
    var order =
        new Client.Order(
            Client.KEY,
            "document",
            name,
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            mode,
            document);
    return new Matter(name, Client.request(world, random, order, validSeconds), document);
  }

  public void submit(Matter matter) {
    world.trace().say(Client.NAME, "submits " + matter.name);
    this.<Reply>ask(
        to -> new CoordinatorCommand.Submit(matter.request, matter.document, to), reply -> {});
  }

  /** Asks for the state of a request. */
  public void show(Matter matter) {
    this.<Reply>ask(
        to -> new CoordinatorCommand.Show(matter.request.id(), Client.NAME, Duration.ZERO, to),
        reply -> heard(matter, reply));
  }

  /** Offers a configuration record. */
  public void offer(String record, Runnable taken) {
    this.<RecordReply>ask(
        to -> new CoordinatorCommand.TakeRecord(record, to),
        reply -> {
          if (reply instanceof CoordinatorCommand.RecordTaken) {
            taken.run();
          }
        });
  }

  /** Returns the people whose approval of a request does not count at any device. */
  public List<String> undecided(Matter matter) {
    Roster roster = membership.roster();
    return roster.names().stream()
        .filter(name ->
            roster.member(name).devices().stream()
                .flatMap(device -> counted(matter, device).stream())
                .noneMatch(one -> one.person().equals(name)))
        .toList();
  }

  private List<Roster.Given> counted(Matter matter, String device) {
    return membership
        .roster()
        .counted(matter.accepted, matter.request.id(), device, world.now().getEpochSecond());
  }

  /** Approves for each of the person's devices, for at most the given time. */
  public void approve(Matter matter, String person, long lifeSeconds) {
    Roster roster = membership.roster();
    Roster.Member member = roster.member(person);
    SigningRequest asked = matter.request.request();
    long now = world.now().getEpochSecond();
    long expires = Math.min(now + lifeSeconds, Math.max(asked.notAfter(), now + 1));
    List<Roster.Given> batch = new ArrayList<>();
    try (Card card = card(person)) {
      for (String device : member.devices()) {
        List<Roster.Given> chain = roster.chained() ? counted(matter, device) : List.of();
        String after = chain.isEmpty() ? "" : chain.get(chain.size() - 1).text();
        String link = after.isEmpty() ? "" : SignedApproval.again(after).link();
        Approval approval =
            new Approval(
                Approval.VERSION,
                matter.request.id().hex(),
                device,
                world.known().ring().party(device).orElseThrow().serial(),
                asked.digest(),
                asked.key(),
                asked.purpose(),
                person,
                now,
                expires);
        String text =
            SignedApproval.sign(approval, AgentKind.PERSON, link, card.serial(), card::sign)
                .jws()
                .text();
        batch.add(
            new Roster.Given(
                text, matter.request.id(), person, member.card(), device, now, expires, after));
      }
    }
    batch.forEach(checker::signs);
    matter.signed.addAll(batch);
    send(matter, batch, "approves");
  }

  /** Sends a person's first approvals of one request again, for the same request or another. */
  public void replay(Matter from, Matter to) {
    if (!from.signed.isEmpty()) {
      Roster.Given one = from.signed.get(random.nextInt(from.signed.size()));
      send(
          to,
          from.signed.stream()
              .filter(
                  other -> other.person().equals(one.person()) && other.issued() == one.issued())
              .toList(),
          "replays an approval for");
    }
  }

  private void send(Matter matter, List<Roster.Given> batch, String does) {
    String evidence = batch.stream().map(Roster.Given::text).collect(Collectors.joining(" "));
    decide(
        matter,
        batch.get(0).person(),
        Approval.TYPE,
        evidence,
        does,
        found -> matter.accepted.addAll(batch));
  }

  /** Withdraws a person's approvals, if the coordinator has accepted any. */
  public void withdraw(Matter matter, String person) {
    List<Roster.Given> own =
        matter.accepted.stream().filter(one -> one.person().equals(person)).toList();
    decide(
        matter,
        person,
        Dissent.TYPE,
        dissent(matter, person, Dissent.WITHDRAW),
        "withdraws from",
        found -> {
          if (!found.view().over()) {
            own.forEach(checker::withdrew);
            matter.accepted.removeAll(own);
          }
        });
  }

  public void refuse(Matter matter, String person) {
    String refusal = dissent(matter, person, Dissent.REFUSE);
    checker.refuses(refusal);
    decide(
        matter,
        person,
        Dissent.TYPE,
        refusal,
        "refuses",
        found -> {
          if (found.view().state().equals(RequestView.REFUSED)) {
            checker.vetoed(matter.request.id());
          }
        });
  }

  private String dissent(Matter matter, String person, String act) {
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            matter.request.id().hex(),
            membership.roster().member(person).devices().get(0),
            matter.request.request().digest(),
            person,
            act,
            "not this one",
            world.now().getEpochSecond());
    try (Card card = card(person)) {
      String text = SignedDissent.sign(dissent, card.serial(), card::sign).jws().text();
      matter.dissents.add(text);
      return text;
    }
  }

  private Card card(String person) {
    return Card.of(person, KnownCard.ALL.get(membership.roster().member(person).card()).userKey());
  }

  private void decide(
      Matter matter,
      String person,
      String type,
      String evidence,
      String does,
      Consumer<Found> taken) {
    this.<Reply>ask(
        to -> new CoordinatorCommand.Decide(matter.request.id(), person, type, evidence, to),
        reply -> {
          String answer =
              reply instanceof CoordinatorCommand.NotTaken not
                  ? not.why().check()
                  : reply.getClass().getSimpleName();
          world
              .trace()
              .say(
                  person,
                  does + " " + matter.name + ": " + (reply instanceof Found ? "taken" : answer));
          if (reply instanceof Found found) {
            taken.accept(found);
          }
          heard(matter, reply);
        });
  }

  /** Notes the end of a request, and checks that a signature is for its document (I4, I6). */
  private void heard(Matter matter, Reply reply) {
    if (!(reply instanceof Found found) || !found.view().over()) {
      return;
    }
    String state = found.view().state();
    if (matter.end.isEmpty()) {
      matter.end = state;
      world.trace().say(matter.name, "is " + state);
    } else if (!matter.end.equals(state)) {
      world.trace().broken("I6", matter.name, "was " + matter.end + " and is now " + state);
    }
    if (found.signature().isPresent()
        && !JavaVerifier.verifies(
            world.known().ring().key(Client.KEY).orElseThrow().publicKey(),
            matter.request.request().algorithm(),
            matter.document.toByteArray(),
            found.signature().get().octets())) {
      world.trace().broken("I4", matter.name, "got a signature that does not verify");
    }
  }

  /** Asks once. There is no answer if the coordinator is down or ends meanwhile. */
  private <T> void ask(Function<ActorRef<T>, CoordinatorCommand> command, Consumer<T> answer) {
    int incarnation = coordinator.incarnation();
    coordinator
        .api()
        .ifPresent(api -> {
          ActorRef<T> line =
              world
                  .actors()
                  .systemActorOf(
                      Behaviors.<T>receiveMessage(reply -> {
                        if (incarnation == coordinator.incarnation() && coordinator.isUp()) {
                          answer.accept(reply);
                        }
                        return Behaviors.stopped();
                      }),
                      "question-" + ++questions,
                      Props.empty());
          api.tell(command.apply(line));
        });
  }
}
