package io.countersign.coordinator;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.Coordinator.Message;
import io.countersign.coordinator.internal.delegation.LatestBook;
import io.countersign.coordinator.internal.health.LockReports;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.status.StatusViews;
import io.countersign.coordinator.internal.support.Replies;
import java.util.List;

/** Answers the questions to a {@link Coordinator} that write nothing, also while it is halted. */
final class Queries {
  static final CoordinatorCommand.Busy UNREAD =
      new CoordinatorCommand.Busy("the delegations are being read", Replies.RETRY_AFTER);

  private final Wiring node;

  Queries(Wiring node) {
    this.node = node;
  }

  Behavior<Message> onGetDelegations(CoordinatorCommand.GetDelegations message) {
    LatestBook book = node.parts.delegations();
    message.replyTo().tell(book.isRead() ? new CoordinatorCommand.Delegated(book.get()) : UNREAD);
    return Behaviors.same();
  }

  Behavior<Message> onGetFormatVersions(CoordinatorCommand.GetFormatVersions message) {
    node.channel.tell(new SecureChannel.ShowVersions(message.replyTo()));
    return Behaviors.same();
  }

  Behavior<Message> onGetBuilds(CoordinatorCommand.GetBuilds message) {
    node.channel.tell(new SecureChannel.ShowBuilds(message.replyTo()));
    return Behaviors.same();
  }

  Behavior<Message> onGetLocks(CoordinatorCommand.GetLocks message) {
    message.replyTo().tell(LockReports.view(node.ring.snapshot(), node.board.latest()));
    return Behaviors.same();
  }

  Behavior<Message> onRehearse(CoordinatorCommand.Rehearse message) {
    message.replyTo().tell(node.rehearsals.ask(message.requester(), message.question()));
    return Behaviors.same();
  }

  Behavior<Message> onRehearseCard(CoordinatorCommand.RehearseCard message) {
    message.replyTo().tell(node.rehearsals.ofCard(message.agent(), message.answer()));
    return Behaviors.same();
  }

  Behavior<Message> onGetTally(CoordinatorCommand.GetTally message) {
    message
        .replyTo()
        .tell(
            node.parts
                .counters()
                .view(
                    node.parts.slots().waiting(),
                    node.parts.copies().waiting(),
                    node.ring,
                    node.board,
                    node.parts.monotonicClock().instant()));
    return Behaviors.same();
  }

  Behavior<Message> onListForAgent(CoordinatorCommand.ListForAgent message) {
    List<RequestView> visible =
        node.mandates.withoutOpenUses(
            node.index.inbox(node.parts.sightOf(message.agent()), Replies.LISTED_MAX));
    message.replyTo().tell(new CoordinatorCommand.RequestList(visible));
    return Behaviors.same();
  }

  Behavior<Message> onList(CoordinatorCommand.ListRequests message) {
    message
        .replyTo()
        .tell(
            new CoordinatorCommand.RequestList(
                node.index.views(message.requester(), Replies.LISTED_MAX)));
    return Behaviors.same();
  }

  Behavior<Message> onStatus(CoordinatorCommand.GetStatus message) {
    message.replyTo().tell(status(message.requester()));
    return Behaviors.same();
  }

  /** Returns the ring's status together with one requester's requests. */
  StatusView status(String requester) {
    return node.statusViews.of(
        node.board.latest(),
        node.board.isServing() && node.index.isRecovered() ? node.index.open() : StatusView.UNKNOWN,
        node.index.views(requester, StatusViews.REQUESTS_MAX));
  }

  Behavior<Message> onListAll(CoordinatorCommand.ListAll message) {
    message.replyTo().tell(new CoordinatorCommand.RequestList(node.index.all()));
    return Behaviors.same();
  }

  Behavior<Message> onCountChanges(CoordinatorCommand.CountChanges message) {
    message.replyTo().tell(node.requests.changes());
    return Behaviors.same();
  }

  Behavior<Message> onGetActivity(CoordinatorCommand.GetActivity message) {
    message.replyTo().tell(node.activity.series(message.step()));
    return Behaviors.same();
  }
}
