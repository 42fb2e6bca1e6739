package io.countersign.deploy.testkit;

import io.countersign.coordinator.journal.JournalStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Halts a journal at one write, as a power cut does: nothing more is written or acknowledged. */
final class HaltingJournal {
  private static final Set<String> CHANGING = Set.of("write", "sync", "rewind", "resume");

  private final CompletableFuture<Boolean> halted = new CompletableFuture<>();
  private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
  private volatile @Nullable Pattern manifest;
  private volatile boolean keepsIt;

  /**
   * Halts at the next write of an event whose manifest matches.
   *
   * @param durable true to halt once that write is synced, false to halt before it
   */
  void haltAt(String regex, boolean durable) {
    keepsIt = durable;
    manifest = Pattern.compile(regex);
  }

  boolean isHalted() {
    return halted.isDone();
  }

  /** Lets the halted write fail, so that its thread ends. Stop the coordinator first. */
  void abandon() {
    abandoned.complete(true);
  }

  JournalStore around(JournalStore disk) {
    return (JournalStore)
        Proxy.newProxyInstance(
            JournalStore.class.getClassLoader(),
            new Class<?>[] {JournalStore.class},
            (_, method, arguments) -> call(disk, method, arguments));
  }

  private @Nullable Object call(JournalStore disk, Method method, Object[] arguments)
      throws Throwable {
    if (method.getName().equals("write") && !isHalted() && isAwaited((byte[]) arguments[0])) {
      if (keepsIt) {
        disk.write((byte[]) arguments[0]);
        disk.sync();
      }
      halted.complete(true);
      abandoned.join();
    }
    if (isHalted() && CHANGING.contains(method.getName())) {
      throw new IOException("the power is off");
    }
    try {
      return method.invoke(disk, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private boolean isAwaited(byte[] frames) {
    Pattern awaited = manifest;
    return awaited != null
        && awaited.matcher(new String(frames, StandardCharsets.ISO_8859_1)).find();
  }
}
