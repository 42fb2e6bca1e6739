package io.countersign.device;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage.Acknowledged;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Joined;
import io.countersign.protocol.reshare.internal.ReshareMessage.Tried;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** An honest coordinator's side of one resharing run, step by step. */
final class TestRun {
  final Run run;
  private final BiFunction<String, ReshareMessage, ReshareMessage> devices;

  /** A reply of another type than the step expects. */
  static final class Unexpected extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final transient ReshareMessage reply;

    Unexpected(ReshareMessage reply) {
      super(reply instanceof ReshareMessage.Declined ? reply.toString() : reply.wire().type());
      this.reply = reply;
    }
  }

  /** Invites the devices, and fixes the header. */
  TestRun(
      Ring ring,
      ReshareOrder order,
      int epoch,
      List<String> invited,
      BiFunction<String, ReshareMessage, ReshareMessage> devices) {
    this.devices = devices;
    List<String> ready = new ArrayList<>();
    List<SignedKey> keys = new ArrayList<>();
    for (String device : invited) {
      Joined joined =
          as(Joined.class, devices.apply(device, new ReshareMessage.Invite(order.id(), epoch)));
      keys.addAll(joined.keys());
      if (joined.source() == ReshareMessage.Source.READY) {
        ready.add(device);
      }
    }
    this.run = Run.of(ring, order, Run.header(order, epoch, ready, keys));
  }

  static <T> T as(Class<T> wanted, ReshareMessage reply) {
    if (!wanted.isInstance(reply)) {
      throw new Unexpected(reply);
    }
    return wanted.cast(reply);
  }

  List<Dealt> deal() {
    List<Dealt> all = new ArrayList<>();
    for (String source : run.header().sources()) {
      Dealt dealt = as(Dealt.class, devices.apply(source, new ReshareMessage.Deal(run.header())));
      run.verify(source, dealt);
      all.add(dealt);
    }
    return all;
  }

  /** Returns each target's reply to its last delivery. */
  Map<String, ReshareMessage> deliver(List<Dealt> dealings) {
    Map<String, ReshareMessage> replies = new HashMap<>();
    for (String target : run.header().targets()) {
      dealings.forEach(one -> replies.put(target, devices.apply(target, run.deliver(one, target))));
    }
    return replies;
  }

  static List<ReshareMessage.Trial> trials(Map<String, ReshareMessage> replies) {
    return replies.values().stream().map(reply -> as(Tried.class, reply).trial()).toList();
  }

  /** Runs all remaining steps. */
  AutomaticDrafts.Commit finish() {
    List<Dealt> dealings = deal();
    Map<String, ReshareMessage> replies = deliver(dealings);
    if (run.needsTrial()) {
      ReshareMessage confirm = new ReshareMessage.Confirm(run.header(), trials(replies));
      replies.replaceAll((target, tried) -> devices.apply(target, confirm));
    }
    Map<String, Octets> signatures = new HashMap<>();
    replies.forEach(
        (target, reply) -> signatures.put(target, as(Acknowledged.class, reply).signature()));
    PublicRecord sharing = run.sharing(dealings.stream().map(Dealt::dealing).toList());
    return new AutomaticDrafts.Commit(run.order(), sharing, signatures);
  }
}
