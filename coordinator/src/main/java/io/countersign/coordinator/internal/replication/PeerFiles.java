package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.protocol.evidence.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Fetches single files of a {@link Replica} from the other coordinators, and answers their calls
 * for this one's: values of the CA database, and archives. The sender does not vouch for a file, so
 * the receiver must check it.
 *
 * @param journal the journal's directory, to which all paths are relative
 * @param others gives the names of the other coordinators
 */
record PeerFiles(Path journal, PeerLink link, Supplier<List<String>> others) {
  static final int PAGE_BYTES = 512 * 1024;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  private static final Pattern VALUE =
      Pattern.compile(ReplicatedCaStorage.FOLDER + "(/" + CaStorage.NAME.pattern() + "){2}");

  /** A call for a page of a file. The answer is empty if there is no such file. */
  private record PageRequest(String path, long offset) {}

  /**
   * Answers a peer's {@link PeerCall#FILE} with the page, after a byte that tells an empty page
   * from a missing file.
   */
  byte[] answer(byte[] json) throws IOException {
    PageRequest request = PeerCall.read(json, PageRequest.class);
    if (!VALUE.matcher(request.path()).matches() && !Replica.isArchive(request.path())) {
      throw new IOException("that file is not replicated");
    }
    try (InputStream in = Files.newInputStream(journal.resolve(request.path()))) {
      in.skipNBytes(request.offset());
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      answer.write(0);
      answer.write(in.readNBytes(PAGE_BYTES));
      return answer.toByteArray();
    } catch (NoSuchFileException absent) {
      return new byte[0];
    }
  }

  /**
   * Writes a peer's file to a stream, and returns false if the peer has no such file.
   *
   * @throws IOException also if the file has more than {@code maxBytes}
   */
  boolean fetch(String peer, String path, long maxBytes, OutputStream out) throws IOException {
    for (long offset = 0; offset <= maxBytes; offset += PAGE_BYTES) {
      byte[] request = Json.write(new PageRequest(path, offset));
      byte[] answer = link.call(peer, PeerCall.FILE, request, CALL_TIMEOUT);
      if (answer.length == 0) {
        return false;
      }
      out.write(answer, 1, answer.length - 1);
      if (answer.length - 1 < PAGE_BYTES) {
        return true;
      }
    }
    throw new IOException("there is no room for " + path + " of " + peer);
  }
}
