package io.countersign.client.internal.link;

import io.countersign.client.ClientException;
import io.countersign.client.internal.http.WebAddress;
import io.countersign.client.internal.http.WebDownload;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts a package from a mirror into a file, and checks its hash. It continues after the whole
 * pieces that the file already has, and reconnects as long as each connection brings a piece.
 */
final class Download {
  private final WebAddress mirror;
  private final String name;
  private final long size;
  private final Pieces pieces;
  private final byte[] piece = new byte[Pieces.CLEAR + Pieces.TAG];
  private final byte[] clear = new byte[Pieces.CLEAR];
  private @Nullable InputStream in;

  /**
   * @param size the package's, from its licence
   */
  Download(URI mirror, Delivery delivery, long size) {
    this.mirror = WebAddress.parse("--mirror", mirror.toString());
    this.name = delivery.file();
    this.size = size;
    this.pieces = new Pieces(delivery.packageKey());
  }

  /**
   * Completes the package. If its hash is wrong, it is removed from the file.
   *
   * @param start the package's offset in the file
   * @param progress is told the number of bytes that the file has, at first and after each piece
   */
  void into(FileChannel file, long start, String sha256, LongConsumer progress) throws IOException {
    long held = Math.max(0, file.size() - start);
    long done = held >= size ? size : held / Pieces.CLEAR * Pieces.CLEAR;
    file.truncate(start + done).position(start);
    MessageDigest digest = sha256();
    InputStream earlier = Channels.newInputStream(file);
    for (int count; (count = earlier.read(clear)) > 0; ) {
      digest.update(clear, 0, count);
    }
    progress.accept(done);
    try {
      while (done < size) {
        int length = (int) Math.min(Pieces.CLEAR, size - done) + Pieces.TAG;
        receive(done, length);
        int count = pieces.decrypt(done / Pieces.CLEAR, piece, length, clear);
        digest.update(clear, 0, count);
        for (ByteBuffer rest = ByteBuffer.wrap(clear, 0, count); rest.hasRemaining(); ) {
          file.write(rest);
        }
        done += count;
        progress.accept(done);
      }
    } finally {
      disconnect();
    }
    if (!Octets.of(digest.digest()).hex().equals(sha256)) {
      file.truncate(start);
      throw new LinkException(
          "link:changed",
          "the package does not have the SHA-256 that its licence names, and was dropped: fetch it"
              + " again");
    }
  }

  private void receive(long done, int length) {
    boolean fresh = in == null;
    try {
      if (in == null) {
        in = Http.FILES.open(mirror.below("/" + name), Pieces.encryptedSize(done));
      }
      if (in.readNBytes(piece, 0, length) < length) {
        throw new EOFException("the file ends early");
      }
    } catch (WebDownload.Refused e) {
      throw new ClientException(
          "unreachable",
          0,
          "the mirror %s does not give %s: %s%s"
              .formatted(
                  mirror,
                  name,
                  Http.cause(e, mirror),
                  e.isAboutLogin() ? "" : "; copy that file there, or name another mirror"));
    } catch (IOException e) {
      disconnect();
      if (fresh) {
        throw new ClientException(
            "unreachable",
            0,
            "the mirror %s failed after %d of %d bytes (%s): run the command again to resume"
                .formatted(mirror, done, size, Http.cause(e, mirror)));
      }
      receive(done, length);
    }
  }

  private void disconnect() {
    InputStream last = in;
    in = null;
    try {
      if (last != null) {
        last.close();
      }
    } catch (IOException e) {
      // Each piece that was read is authenticated, so this failure changes nothing.
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }
}
