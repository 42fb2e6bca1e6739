package io.countersign.client.internal.link;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Licence;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;

/** A file that grows into a bundle, over as many attempts as it takes. */
public final class PartialBundle {
  private PartialBundle() {}

  /**
   * Returns once the file is the checked and synced bundle. Content under another licence is
   * dropped first.
   *
   * @param progress is told how many bytes of the package the file has, at first and after each
   *     piece
   */
  public static void complete(Path part, Terminal.Grant grant, URI mirror, LongConsumer progress)
      throws IOException {
    Licence licence = grant.licence();
    byte[] head = Bundle.head(grant.delivery().licence(), licence.size());
    try (FileChannel file =
        FileChannel.open(part, CREATE, READ, WRITE, LinkOption.NOFOLLOW_LINKS)) {
      if (file.tryLock() == null) {
        throw new IOException("another fetch is writing " + part + ": wait for it");
      }
      if (!Arrays.equals(Channels.newInputStream(file).readNBytes(head.length), head)) {
        Channels.newOutputStream(file.truncate(0)).write(head);
      }
      new Download(mirror, grant.delivery(), licence.size())
          .into(file, head.length, licence.sha256(), progress);
      Channels.newOutputStream(file).write(Bundle.tail(licence.size()));
      file.force(false);
    }
  }
}
