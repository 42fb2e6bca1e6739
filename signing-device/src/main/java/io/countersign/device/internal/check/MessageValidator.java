package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Prove;
import io.countersign.protocol.wire.DeviceProtocol.ProveHop;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a message has all its fields, with plausible lengths, before any is used (I8). Even
 * an authenticated sender can send null.
 */
public final class MessageValidator {
  private static final String CHECK = "message:form";
  private static final int REQUEST_OCTETS = 32;

  private MessageValidator() {}

  /**
   * Validates a signing message. Other message types have no fields to check here.
   *
   * @throws RefusalException {@code message:form}
   */
  public static void check(DeviceProtocol message) {
    if (message instanceof Prepare m) {
      check(m.request(), m.header());
      require(m.signedRequest() != null, "no signed request");
      require(m.plan() != null, "no plan");
      check(m.plan());
    } else if (message instanceof DeviceProtocol.PrepareUse m) {
      require(m.prepare() != null && m.use() != null, "no request, or no batch or grant");
      require(m.use().parent() != null && m.use().content() != null, "no batch or grant");
      check(m.prepare());
    } else if (message instanceof DeviceProtocol.DecryptPartially m) {
      require(m.release() != null && m.content() != null, "no attempt or no content");
      check(m.release());
    } else if (message instanceof SignPartially m) {
      check(m.request(), m.header());
      checkVotes(m.votes(), Threshold.DEVICES_MAX);
    } else if (message instanceof SignHop m) {
      check(m.request(), m.header());
      checkVotes(m.votes(), PerfectHashFamily.DEVICES_MAX);
      checkHops(m.earlier());
    } else if (message instanceof ProveHop m) {
      check(m.request(), m.header());
      checkHops(m.earlier());
    } else if (message instanceof Prove m) {
      check(m.request(), m.header());
    } else if (message instanceof DeviceProtocol.ProveEntry m) {
      require(m.prove() != null && m.entry() >= 0, "no attempt or no entry");
      check(m.prove());
    } else if (message instanceof DeviceProtocol.Veto m) {
      length("request id", m.request(), REQUEST_OCTETS);
      require(m.signedRequest() != null && m.dissent() != null, "no signed request or refusal");
    } else if (message instanceof DeviceProtocol.Revoke m) {
      length("certificate id", m.certificate(), REQUEST_OCTETS);
      require(m.revocation() != null, "no revocation");
    }
  }

  private static void check(@Nullable Octets request, @Nullable Octets header) {
    length("request id", request, REQUEST_OCTETS);
    length("header", header, HeaderHash.LENGTH);
  }

  private static void check(Plan plan) {
    require(plan.mode() != null, "no mode");
    length("key id", plan.keyId(), KeyId.LENGTH);
    int most =
        SigningMode.PARALLEL.label().equals(plan.mode())
            ? Threshold.DEVICES_MAX
            : PerfectHashFamily.DEVICES_MAX;
    require(plan.signers().size() <= most, "too many signers");
  }

  private static void checkVotes(List<Vote> votes, int most) {
    require(votes.size() <= most, "too many votes");
    votes.forEach(vote -> require(vote.signature() != null, "a vote without signature"));
  }

  private static void checkHops(List<Hop> hops) {
    hops.forEach(MessageValidator::check);
    require(hops.size() < PerfectHashFamily.DEVICES_MAX, "too many hops");
  }

  private static void check(Hop hop) {
    require(
        hop.y() != null && hop.proof() != null && hop.signature() != null,
        "a hop without value, proof or signature");
  }

  private static void length(String what, @Nullable Octets octets, int wanted) {
    int got = octets == null ? 0 : octets.length();
    require(got == wanted, what + " of " + got + " bytes, need " + wanted);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new RefusalException(Code.BAD_REQUEST, CHECK, otherwise);
    }
  }
}
