package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.DEVICE;
import static io.countersign.agent.Asking.DOCUMENT;
import static io.countersign.agent.Asking.NOW;
import static io.countersign.agent.Asking.RING;
import static io.countersign.agent.Asking.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AgentProbe;
import io.countersign.protocol.wire.AgentProtocol.AgentState;
import io.countersign.protocol.wire.AgentProtocol.Approved;
import io.countersign.protocol.wire.AgentProtocol.Declined;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs an approvers' node with a user's own card and policy, as
 * docs/develop/java-client.md#your-own-cards-and-approval-policies describes.
 */
class ExtensionPointsIT {
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final NodeFixture fixture;
  private final JcaCard card = new JcaCard(AGENT, RING.card(AGENT));

  /** A card that signs through the JCA, as one backed by a PKCS#11 provider would. */
  private static final class JcaCard implements ApproverCard {
    private final String name;
    private final KeyPair keys;
    private volatile boolean faulty;
    private volatile boolean closed;

    JcaCard(String name, KeyPair keys) {
      this.name = name;
      this.keys = keys;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public RSAPublicKey publicKey() {
      return (RSAPublicKey) keys.getPublic();
    }

    @Override
    public byte[] sign(byte[] message) {
      try {
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(faulty ? new byte[1] : message);
        return signature.sign();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("the token cannot sign", e);
      }
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  ExtensionPointsIT(@TempDir Path directory) {
    fixture = new NodeFixture(KIT, directory);
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  @Test
  void aCustomCardAndPolicyGiveAnApprovalThatADeviceAccepts() throws Exception {
    List<ApprovalPolicy.VerifiedRequest> seen = new CopyOnWriteArrayList<>();
    ActorRef<SealedEnvelope> node =
        start(verified -> {
          seen.add(verified);
          return new ApprovalPolicy.Approve();
        });
    SignedRequest request = Asking.request(1);

    node.tell(fixture.seal(ask(Asking.request(2), new byte[] {1})));
    fixture.answer(Declined.class);
    assertThat(seen).as("a policy never sees an unverified request").isEmpty();
    node.tell(fixture.seal(ask(request)));
    assertAccepted(fixture.answer(Approved.class).approval(), request);
    assertThat(seen.get(0).content()).contains(Octets.of(DOCUMENT));
    node.tell(fixture.seal(new AgentProbe(1)));
    assertThat(fixture.answer(AgentState.class).agents()).containsExactly(AGENT + " custom");

    fixture.stop(node);
    assertThat(card.closed).isTrue();
  }

  @Test
  void aPolicyCanDeferRefuseOrFailWithoutStoppingTheNode() throws Exception {
    SignedRequest deferred = Asking.request(1);
    SignedRequest refused = Asking.request(2);
    ActorRef<SealedEnvelope> node =
        start(verified -> {
          if (verified.signed().id().equals(deferred.id())) {
            return new ApprovalPolicy.Defer();
          }
          if (verified.signed().id().equals(refused.id())) {
            return new ApprovalPolicy.Refuse("not a release", true);
          }
          throw new IllegalStateException("a bug in the policy");
        });

    node.tell(fixture.seal(ask(deferred)));
    node.tell(fixture.seal(ask(Asking.request(3))));
    node.tell(fixture.seal(ask(refused)));
    Declined failed = fixture.answer(Declined.class);
    assertThat(failed.refusal().check()).isEqualTo("message:unexpected");
    assertThat(failed.lasting()).isFalse();
    Declined declined = fixture.answer(Declined.class);
    assertThat(declined.refusal().check()).isEqualTo("agent:policy");
    assertThat(declined.refusal().detail()).contains("not a release");
    assertThat(declined.lasting()).isTrue();

    fixture.stop(node);
    fixture.stop(fixture.restarted());
    assertThat(fixture.nothingSent()).isTrue();
    assertThat(fixture.replayed()).extracting(e -> e.kind()).containsExactly("refused", "refused");
  }

  @Test
  void aFaultySignatureNeverLeavesTheNode() throws Exception {
    card.faulty = true;
    ActorRef<SealedEnvelope> node = start(AgentPolicy.AUTO);

    node.tell(fixture.seal(ask(Asking.request(1))));
    assertThat(fixture.answer(Declined.class).refusal().check()).isEqualTo("card");
    fixture.stop(node);
  }

  @Test
  void aCardThatTheRingDoesNotListIsRejectedAtTheStart() throws IOException {
    fixture.stop(start(AgentPolicy.AUTO));
    fixture.hostOnly(new HostedAgent(new JcaCard(AGENT, RING.card("agent-1-2")), AgentPolicy.AUTO));

    assertThatThrownBy(fixture::restarted)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the ring lists");
  }

  @Test
  void aPersonCanApproveWithACustomCard() {
    SignedRequest request = Asking.request(1);
    OwnHand person = new OwnHand(RING.ring(), card, InstantSource.fixed(NOW));

    SignedApproval approval =
        person.approve(request.id(), request.jws().text(), Octets.of(DOCUMENT));
    assertAccepted(approval.jws().text(), request);
  }

  private ActorRef<SealedEnvelope> start(ApprovalPolicy policy) throws IOException {
    fixture.hostOnly(new HostedAgent(card, policy));
    return fixture.first(fixture.store());
  }

  private static void assertAccepted(String approval, SignedRequest request) {
    SignedApproval verified =
        SignedApproval.verified(
            approval,
            request,
            RING.ring(),
            RING.ring().party(DEVICE).orElseThrow(),
            NOW.plusSeconds(1));
    assertThat(verified.approval().agent()).isEqualTo(AGENT);
  }
}
