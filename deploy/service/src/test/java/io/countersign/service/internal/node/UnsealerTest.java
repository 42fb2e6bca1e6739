package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.internal.SecretRequest;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.internal.unwrap.RingSecret;
import io.countersign.protocol.internal.unwrap.RootSecrets;
import io.countersign.protocol.log.LogEntry;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A race is played on one thread: the other party acts just before a named step. */
class UnsealerTest {
  private static final String SILENT = "no heartbeat";
  private static final RingSecret FIRST = RootSecrets.derivedRoot(ServiceRing.DOMAIN);
  private static final RingSecret SECOND = RootSecrets.rotatedRoot(ServiceRing.DOMAIN, 2);

  private final ServiceRing made = new ServiceRing();
  private final Map<String, Runnable> before = new HashMap<>();
  private final Deque<Supplier<String>> states = new ArrayDeque<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<byte[]> handedOut = new ArrayList<>();
  private final List<String> logged = new ArrayList<>();
  private final List<Keys> opened = new ArrayList<>();
  private final List<Keys> wiped = new ArrayList<>();
  private final Stages<Keys> stages = new Stages<>(this::log, wiped::add);
  private final RootKeys roots;
  private final Unsealer<Keys> unsealer;
  private int silentChecks;

  /**
   * @param roots the first byte of each version
   */
  private record Keys(List<Integer> roots, boolean askedForEarlier) {}

  private final class Request implements SecretRequest {
    final RingSecret wanted;
    final String id = Integer.toHexString(0xa + requests.size());
    boolean sent;
    boolean cancelled;
    boolean closed;

    Request(RingSecret wanted) {
      this.wanted = wanted;
      requests.add(this);
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public RequestStatus await(Duration wait) {
      sent = true;
      reach("answer");
      String state = states.isEmpty() ? "completed" : states.remove().get();
      return new RequestStatus(id, state, "1 approval", "not today", true);
    }

    @Override
    public Optional<byte[]> secret() {
      reach("secret");
      byte[] root = new byte[32];
      Arrays.fill(root, (byte) (wanted.equals(SECOND) ? 2 : 1));
      handedOut.add(root);
      return Optional.of(root);
    }

    @Override
    public List<String> culprits() {
      return List.of();
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  UnsealerTest(@TempDir Path folder) throws CertificateEncodingException {
    IdentitySigner identity = made.enrol("one");
    Storage storage = new MemoryStorage();
    roots = new RootKeys(made.ring, "one", identity, storage, folder, entry -> {});
    StoreSurvey survey =
        new StoreSurvey(
            folder,
            storage,
            Storage::files,
            () -> Lineage.of(made.ring, "one"),
            Optional::empty,
            roots::isDerived);
    unsealer =
        new Unsealer<>(
            () -> reach("prepare"),
            roots,
            survey,
            Request::new,
            this::silence,
            this::open,
            this::log,
            Duration.ZERO);
  }

  private void reach(String step) {
    Optional.ofNullable(before.remove(step)).ifPresent(Runnable::run);
  }

  private void log(LogEntry entry) {
    reach(entry.kind());
    logged.add(entry.kind());
  }

  private Optional<String> silence() {
    if (stages.view().reason().equals(SILENT)) {
      reach("heartbeat");
    }
    return silentChecks-- > 0 ? Optional.of(SILENT) : Optional.empty();
  }

  private Keys open(List<byte[]> versions, boolean askedForEarlier) {
    reach("open");
    Keys keys = new Keys(versions.stream().map(root -> (int) root[0]).toList(), askedForEarlier);
    opened.add(keys);
    return keys;
  }

  private void record(Services.Engine entry) {
    made.take(RingChange.of(made.ring).policy(p -> p.services(all -> all.with(entry))));
  }

  private void derive() {
    record(DomainRoots.entry(ServiceRing.DOMAIN));
  }

  private void rotate() {
    derive();
    record(DomainRoots.rotation(ServiceRing.DOMAIN, 2));
  }

  private void unseal() {
    unsealer.run(stages.unseal("ada").orElseThrow());
  }

  private void seal() {
    stages.seal("by bo");
  }

  private void assertSealed(String why) {
    assertThat(stages.view().state()).isEqualTo(State.SEALED);
    assertThat(stages.view().reason()).contains(why);
    assertThat(stages.findKeys()).isEmpty();
    assertThat(wiped).isEqualTo(opened);
  }

  @AfterEach
  void noSecretIsLeftBehind() {
    assertThat(before).as("steps that were not reached").isEmpty();
    assertThat(handedOut).allSatisfy(root -> assertThat(root).containsOnly(0));
    assertThat(requests).allMatch(request -> request.closed);
  }

  @Test
  void oneRequestOutlastsAnOutageAndTheApprovers() {
    derive();
    List<Stages.View> seen = new ArrayList<>();
    before.put(
        "answer",
        () -> {
          throw new ClientException("unreachable", 0, "no coordinator");
        });
    for (String state : List.of("collecting", "completed")) {
      states.add(() -> {
        seen.add(stages.view());
        return state;
      });
    }
    unseal();

    assertThat(seen)
        .extracting(Stages.View::reason)
        .containsExactly("no coordinator", "1 approval");
    assertThat(seen).extracting(Stages.View::request).containsOnly("a");
    assertThat(requests).extracting(request -> request.wanted).containsExactly(FIRST);
    assertThat(stages.keys()).isEqualTo(new Keys(List.of(1), false));
    assertThat(logged).containsExactly("unseal-asked", "unseal-requested", "service-unsealed");
  }

  @ParameterizedTest
  @CsvSource({
    "refused, " + Status.UNSEAL_REFUSED,
    "expired, " + Status.UNSEAL_FAILED,
    "signed, " + Status.UNSEAL_FAILED
  })
  void anyOtherEndOfTheRequestSeals(String state, String code) {
    derive();
    states.add(() -> state);
    unseal();

    assertSealed("request a is " + state + ": not today");
    assertThat(stages.view().code()).isEqualTo(code);
    assertThat(handedOut).isEmpty();
  }

  @Test
  void anAlteredResultIsNotAskedForAgain() {
    derive();
    before.put(
        "answer",
        () -> {
          throw new ClientException("unwrap:result", 200, "it is altered");
        });
    unseal();

    assertSealed("it is altered");
  }

  @Test
  void anotherKeyThanTheStoredOneOpensNothing() {
    roots.share(TestKeys.root());
    unseal();

    assertSealed("not the one that was stored");
    assertThat(opened).isEmpty();
    assertThat(logged).doesNotContain("service-unsealed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"prepare", "unseal-requested", "secret", "service-unsealed", "open"})
  void aFailedStepSealsAndCanBeRepeated(String step) {
    derive();
    before.put(
        step,
        () -> {
          throw new ServiceException(503, "unavailable", "the disk is full");
        });
    unseal();
    assertSealed("the disk is full");
    assertThat(opened).isEmpty();

    unseal();
    assertThat(stages.view().state()).isEqualTo(State.RUNNING);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"prepare", "unseal-requested", "answer", "secret", "service-unsealed", "open"})
  void aRevocationAtAnyStepLeavesNoKeys(String step) {
    derive();
    before.put(step, stages::sealRevoked);
    unseal();

    assertSealed("has revoked or replaced");
  }

  @Test
  void sealingWithdrawsTheRequestFromTheApprovers() {
    derive();
    before.put("answer", this::seal);
    states.add(() -> "collecting");
    unseal();

    assertSealed("by bo");
    assertThat(requests).singleElement().matches(request -> request.cancelled);
  }

  @ParameterizedTest
  @CsvSource({"answer, completed", "answer, refused", "answer, collecting", "open, completed"})
  void aLateAnswerDoesNotDisturbTheNextUnsealing(String step, String late) {
    derive();
    before.put(
        step,
        () -> {
          assertThat(stages.unseal("bo")).isEmpty();
          seal();
          unseal();
          states.add(() -> late);
        });
    unseal();

    assertThat(stages.view().state()).isEqualTo(State.RUNNING);
    assertThat(stages.view().reason()).isEmpty();
    assertThat(stages.keys()).isSameAs(opened.get(0));
    assertThat(wiped).hasSize(opened.size() - 1);
  }

  @Test
  void approversAreAskedOnlyOnceTheHeartbeatsArrive() {
    derive();
    silentChecks = 3;
    before.put("heartbeat", () -> assertThat(requests).noneMatch(request -> request.sent));
    unseal();

    assertThat(stages.view().state()).isEqualTo(State.RUNNING);
  }

  @Test
  void sealingEndsTheWaitForHeartbeats() {
    derive();
    silentChecks = 100;
    before.put("heartbeat", this::seal);
    unseal();

    assertSealed("by bo");
    assertThat(silentChecks).isPositive();
  }

  @Test
  void heartbeatsThatEndWhileApproversDecideKeepItSealed() {
    derive();
    before.put("answer", () -> silentChecks = 1);
    unseal();

    assertSealed(SILENT);
    assertThat(opened).isEmpty();
  }

  @Test
  void theEndOfTheNodeEndsTheAttempt() {
    derive();
    states.add(() -> {
      Thread.currentThread().interrupt();
      return "collecting";
    });
    unseal();

    assertThat(Thread.interrupted()).isTrue();
    assertSealed("the node is ending");
  }

  @Test
  void aRotationThatIsFetchedAtTheStartAsksForEachVersionThatTheStoreLacks() {
    before.put("prepare", this::rotate);
    unseal();

    assertThat(requests).extracting(request -> request.wanted).containsExactly(SECOND, FIRST);
    assertThat(stages.keys()).isEqualTo(new Keys(List.of(1, 2), true));
  }

  @Test
  void theRefusalOfAnEarlierVersionWipesTheLaterOne() {
    rotate();
    states.add(() -> "completed");
    states.add(() -> "refused");
    unseal();

    assertSealed("request b is refused");
    assertThat(handedOut).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"prepare", "secret"})
  void anAttemptThatSealingEndedNeitherLogsNorOpensTheStore(String step) {
    derive();
    before.put(step, this::seal);
    unseal();

    assertThat(logged).last().isEqualTo("service-sealed");
    assertThat(opened).isEmpty();
  }
}
