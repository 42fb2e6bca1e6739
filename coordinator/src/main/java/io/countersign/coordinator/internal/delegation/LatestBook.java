package io.countersign.coordinator.internal.delegation;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Shares the latest state of the {@link DelegationStore} with other actors. Thread-safe. */
public final class LatestBook {
  private final CompletableFuture<Boolean> read = new CompletableFuture<>();
  private volatile DelegationBook book = DelegationBook.EMPTY;

  /** Returns the book, which is empty until it {@link #isRead}. */
  public DelegationBook get() {
    return book;
  }

  /** Returns true once the book has been read from the journal. */
  public boolean isRead() {
    return read.isDone();
  }

  /** Returns a stage that completes when {@link #isRead} becomes true. */
  public CompletionStage<Boolean> whenRead() {
    return read.minimalCompletionStage();
  }

  synchronized void setUsedUp(Set<String> certificates) {
    book = new DelegationBook(book.entries(), certificates);
  }

  synchronized void set(DelegationBook latest) {
    book = new DelegationBook(latest.entries(), book.usedUp());
    read.complete(true);
  }
}
