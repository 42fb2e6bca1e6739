package io.countersign.service.internal.logon;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Checks passwords against the {@link UserFile}, which it reads at every logon. */
final class LocalModule implements PasswordModule {
  /** Each hash takes a core and up to 32 MiB of heap. */
  private final Semaphore hashing = new Semaphore(1, true);

  /** Makes an unknown name take as long as a known one. */
  private final UserFile.User nobody =
      new UserFile.User(UserFile.freshCost(), Octets.of(new byte[0]), Set.of());

  private final Path file;
  private final Consumer<String> approval;

  /**
   * @param approval gets the entry of a user whose password is right, and may refuse it
   */
  LocalModule(Path file, Consumer<String> approval) {
    this.approval = approval;
    this.file = file;
  }

  @Override
  public Optional<Set<String>> check(String user, char[] password) throws IOException {
    hashing.acquireUninterruptibly();
    try {
      UserFile.User found = UserFile.read(file).getOrDefault(user, nobody);
      if (!found.hasPassword(password)) {
        return Optional.empty();
      }
      approval.accept(UserFile.entry(user, found));
      return Optional.of(found.groups());
    } finally {
      hashing.release();
    }
  }
}
