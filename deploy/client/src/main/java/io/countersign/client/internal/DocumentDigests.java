package io.countersign.client.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.jcajce.provider.digest.Blake2b;

/**
 * The result of one pass over a document of any length.
 *
 * @param digests by name of the hash function
 * @param content the bytes, if there are at most {@link Wire#MAX_CONTENT}
 */
public record DocumentDigests(long size, Map<String, Octets> digests, Optional<Octets> content) {
  private static final int BUFFER = 256 * 1024;

  /**
   * Most files of a release are small, and clearing the large buffer takes longer than hashing
   * them.
   */
  private static final int FIRST_BUFFER = 16 * 1024;

  /**
   * Reads the stream to its end.
   *
   * @param hashes the names of the hash functions to compute
   */
  public static DocumentDigests read(InputStream in, Collection<String> hashes) throws IOException {
    Map<String, MessageDigest> running = new LinkedHashMap<>();
    hashes.forEach(name -> running.put(name, digest(name)));
    List<MessageDigest> all = new ArrayList<>(running.values());
    ByteArrayOutputStream small = new ByteArrayOutputStream();
    byte[] buffer = new byte[FIRST_BUFFER];
    long size = 0;
    for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
      for (MessageDigest digest : all) {
        digest.update(buffer, 0, n);
      }
      size += n;
      if (size <= Wire.MAX_CONTENT) {
        small.write(buffer, 0, n);
      }
      if (size > BUFFER && buffer.length < BUFFER) {
        buffer = new byte[BUFFER];
      }
    }
    Map<String, Octets> digests = new LinkedHashMap<>();
    running.forEach((name, digest) -> digests.put(name, Octets.of(digest.digest())));
    return new DocumentDigests(
        size,
        digests,
        size <= Wire.MAX_CONTENT ? Optional.of(Octets.of(small.toByteArray())) : Optional.empty());
  }

  /** Returns the digest under one of the functions that it was read with. */
  public Octets under(String hash) {
    return Objects.requireNonNull(digests.get(hash), hash);
  }

  /** Returns the hash of bytes in memory. */
  public static Octets hash(String name, byte[] bytes) {
    return Octets.of(digest(name).digest(bytes));
  }

  /** Returns the hash of a file of any size. */
  public static Octets hash(String name, Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, List.of(name)).digests().values().iterator().next();
    }
  }

  /** Returns a hash function that every JDK has, or {@code BLAKE2B-256} or {@code BLAKE2B-512}. */
  public static MessageDigest digest(String name) {
    try {
      return switch (name) {
        case "BLAKE2B-256" -> new Blake2b.Blake2b256();
        case "BLAKE2B-512" -> new Blake2b.Blake2b512();
        default -> MessageDigest.getInstance(name);
      };
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + name, e);
    }
  }
}
