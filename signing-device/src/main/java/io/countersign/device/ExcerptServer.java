package io.countersign.device;

import io.countersign.protocol.internal.node.ExcerptMessage;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.wire.DeviceProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Serves signed excerpts of a device's audit log, on a dedicated thread. It takes {@link #PLACES}
 * queries at a time and answers "busy" to more, so that readers cannot crowd out signing.
 */
final class ExcerptServer {
  static final String DISPATCHER = "countersign.device.excerpt-dispatcher";
  static final int PLACES = 4;

  private final DeviceSetup setup;
  private final Executor thread;
  private final Semaphore places = new Semaphore(PLACES);

  ExcerptServer(DeviceSetup setup, Executor thread) {
    this.setup = setup;
    this.thread = thread;
  }

  /** Replies exactly once, and never blocks. */
  void ask(ExcerptMessage.AskExcerpt ask, Consumer<DeviceProtocol> replyTo) {
    Consumer<LogExcerpt.Signed> reply =
        answer ->
            replyTo.accept(
                DeviceProtocol.enclose(new ExcerptMessage.ExcerptRead(ask.id(), answer)));
    if (!ask.question().device().equals(setup.name())) {
      reply.accept(LogExcerpt.Signed.none("the question is for another device"));
    } else if (!places.tryAcquire()) {
      reply.accept(LogExcerpt.Signed.none(LogExcerpt.Signed.BUSY));
    } else {
      var _ =
          CompletableFuture.supplyAsync(() -> read(ask.question()), thread)
              .exceptionally(failure ->
                  LogExcerpt.Signed.none(
                      "the device cannot read its log; run 'countersign audit verify' there"))
              .thenAccept(answer -> {
                places.release();
                reply.accept(answer);
              });
    }
  }

  private LogExcerpt.Signed read(LogQuestion question) {
    try {
      return setup.log().excerpt(setup.ring().snapshot(), question).sign(setup.identity()::sign);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
