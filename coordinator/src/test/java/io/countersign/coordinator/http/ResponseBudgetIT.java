package io.countersign.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import io.countersign.coordinator.http.internal.ResponseBudget;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests that clients that do not read their responses cannot exhaust memory. */
class ResponseBudgetIT {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final int MEBIBYTE = 1 << 20;

  private final ResponseBudget answers =
      new ResponseBudget(KIT.system(), Problem::tooManyResponses);

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  void boundsWhatIsNotReadYetOfEachCallerAndOfAll() throws Exception {
    List<HttpResponse> unread = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      unread.add(answers.bounded(of(MEBIBYTE), "greedy"));
    }
    assertBusy("greedy");
    assertThat(answers.bounded(of(100), "greedy")).isEqualTo(of(100));
    for (int i = 0; i < 8; i++) {
      unread.add(answers.bounded(of(MEBIBYTE), "other"));
    }
    assertBusy("other");

    byte[] read =
        unread
            .get(0)
            .entity()
            .toStrict(10_000, KIT.system())
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS)
            .getData()
            .toArray();

    assertThat(read).isEqualTo(new byte[MEBIBYTE]);
    assertThat(unread.get(0).entity().getContentLengthOption()).hasValue(MEBIBYTE);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    boolean free = false;
    while (!free && System.nanoTime() < end) {
      free = isFree("other");
    }
    assertThat(free).isTrue();
  }

  @Test
  void keepsNothingOfAnAnswerThatWasRead() throws Exception {
    WeakReference<byte[]> data = read();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (data.get() != null && System.nanoTime() < end) {
      System.gc();
    }
    assertThat(data.get()).isNull();
  }

  private WeakReference<byte[]> read() throws Exception {
    byte[] octets = new byte[MEBIBYTE];
    HttpResponse plain =
        HttpResponse.create()
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_OCTET_STREAM, ByteString.fromArrayUnsafe(octets)));
    answers
        .bounded(plain, "reader")
        .entity()
        .toStrict(10_000, KIT.system())
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
    return new WeakReference<>(octets);
  }

  private boolean isFree(String caller) {
    try {
      answers.bounded(of(MEBIBYTE), caller);
      return true;
    } catch (Problem busy) {
      return false;
    }
  }

  private void assertBusy(String caller) {
    assertThatExceptionOfType(Problem.class)
        .isThrownBy(() -> answers.bounded(of(MEBIBYTE), caller))
        .withMessageContaining("busy");
  }

  private static HttpResponse of(int octets) {
    return HttpResponse.create()
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, new byte[octets]));
  }
}
