package io.countersign.admin.internal.hosts.update;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.licences.install.Unpacker;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.deploy.local.internal.PipedProcess;
import io.countersign.deploy.node.StartCheck;
import io.countersign.protocol.evidence.Software;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.commons.io.IOUtils;

/**
 * The unpacked builds of a ring on this machine, each in a directory named by its software hash. A
 * build gets that name only once it is complete and checked. The caller holds the update lock.
 */
record BuildStore(Path path) {
  private static final String LAUNCHER = "bin/countersign";

  Path directory(String hash) {
    return path.resolve(hash);
  }

  /** Returns true if a build is here, and unchanged. */
  boolean has(String hash) throws IOException {
    return BuildChoice.hash(directory(hash)).equals(hash);
  }

  /** Copies a tarball here, checks the copy against the record, and unpacks it. */
  void add(Software.Build build, BuildSource source) throws IOException, InterruptedException {
    Path work = path.resolve("incoming");
    PrivateFiles.deleteTree(work);
    PrivateFiles.folder(work);
    try {
      Path tarball = work.resolve("tarball");
      try (InputStream in = source.open(work)) {
        copy(in, tarball, build);
      }
      Path unpacked = work.resolve("unpacked");
      Unpacker.Limits limits = Unpacker.Limits.forPackage(build.size());
      // Only the top folder is kept, and a link that stays in the package may still leave that.
      if (Unpacker.unpack(tarball, unpacked, "tarball", limits).links() > 0) {
        throw mismatch("it has links");
      }
      Path home =
          entries(unpacked).stream()
              .filter(entry -> Files.isExecutable(entry.resolve(LAUNCHER)))
              .findFirst()
              .orElseThrow(() -> mismatch("it has no executable " + LAUNCHER));
      String hash = BuildChoice.hash(home);
      if (!hash.equals(build.hash())) {
        throw mismatch("its software hash is %s, not %s".formatted(hash, build.hash()));
      }
      PrivateFiles.deleteTree(directory(hash));
      PrivateFiles.move(home, directory(hash));
    } finally {
      PrivateFiles.deleteTree(work);
    }
  }

  /**
   * Has a build write its class data, unless it has done so, and run its {@link StartCheck}. Nodes
   * also start without class data, and a build before 0.9.0 has no such check.
   *
   * @throws AdminException if one of these nodes would not start on the build
   */
  void prepare(String hash, List<String> nodes, Listener listener)
      throws IOException, InterruptedException {
    List<String> command = List.of(directory(hash).resolve(LAUNCHER).toString(), "--prepare");
    List<String> said = new CopyOnWriteArrayList<>();
    PipedProcess.run(command, InputStream.nullInputStream(), said::add, listener::progress);
    List<String> objections =
        nodes.stream()
            .flatMap(node ->
                said.stream().filter(line -> line.startsWith(node + StartCheck.WOULD_NOT_START)))
            .toList();
    if (!objections.isEmpty()) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          String.join("\n", objections) + "\nNo node was restarted. Run this again afterwards");
    }
  }

  /** Deletes every build but these. */
  void retain(Set<String> hashes) throws IOException {
    for (Path entry : entries(path)) {
      String name = entry.getFileName().toString();
      if (name.matches("[0-9a-f]{64}") && !hashes.contains(name)) {
        PrivateFiles.deleteTree(entry);
      }
    }
  }

  private static void copy(InputStream in, Path file, Software.Build build) throws IOException {
    MessageDigest digest = DocumentDigests.digest("SHA-256");
    long size;
    try (OutputStream out = new DigestOutputStream(Files.newOutputStream(file), digest)) {
      size = IOUtils.copyLarge(in, out, 0, build.size() + 1);
    }
    if (size != build.size()) {
      throw mismatch(
          "it has %s than %d bytes"
              .formatted(size < build.size() ? "fewer" : "more", build.size()));
    }
    String hash = HexFormat.of().formatHex(digest.digest());
    if (!hash.equals(build.tarball())) {
      throw mismatch("its SHA-256 is %s, not %s".formatted(hash, build.tarball()));
    }
  }

  private static List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }

  private static AdminException mismatch(String why) {
    return new AdminException(
        Reason.INTEGRITY,
        "this is not the tarball that the record names: "
            + why
            + ". Nothing was changed; use the file that was given to 'countersign ring software'");
  }
}
