package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.SeededEngine;
import io.countersign.deploy.simulate.internal.storage.Scratch;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.device.ShareSource;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A device's share directory. It is a real temporary directory, so that the device's own code
 * writes, loads and destroys the files. That code asks for the directory before each operation,
 * which is when the changes of the last one are reported, and when a killed process is turned away.
 */
public final class ShareFolder implements AutoCloseable {

  private static final String SHARE = ".share";

  private final String device;
  private final Scratch scratch = Scratch.create();
  private final Path path = scratch.path();
  private Map<String, Octets> seen = Map.of();
  private final Set<String> lost = new HashSet<>();
  private @Nullable Consumer<Change> watcher;

  /** The files before and after one operation, by name. */
  public record Change(Map<String, Octets> before, Map<String, Octets> after) {
    /** Returns the names of the files that were written or deleted, in order. */
    public List<String> names() {
      return Stream.concat(before.keySet().stream(), after.keySet().stream())
          .filter(name -> !Objects.equals(before.get(name), after.get(name)))
          .distinct()
          .sorted()
          .toList();
    }

    public boolean isOfShares() {
      return names().get(0).endsWith(SHARE);
    }

    public String shown() {
      return (after.containsKey(names().get(0)) ? "writing " : "deleting ")
          + (isOfShares() ? "a share" : "an order's journal");
    }
  }

  /** Creates a directory with the given files. */
  public ShareFolder(String device, Map<String, Octets> files) {
    this.device = device;
    files.forEach(this::put);
    seen = files;
  }

  /** Returns the files of a device's shares as first dealt. */
  public static Map<String, Octets> dealt(FixtureRing known, String device) {
    String serial = known.identity(device).publicKey().serial();
    try (ShareFolder folder = new ShareFolder(device, Map.of());
        Passphrase passphrase = passphrase();
        VaultKey sealing =
            ShareVault.sealingKey(folder.path, passphrase, new SeededEngine(new Random(0)))) {
      for (Ring.KeySet key : known.ring().keysOf(device)) {
        for (PublicRecord sharing : key.families().values()) {
          ShareVault.write(folder.path, key.name(), serial, known.share(device, sharing), sealing);
        }
      }
      return folder.files();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Passphrase passphrase() {
    return Passphrase.of("simulated".getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns one process's access to the directory. */
  public ShareSource source(Ring ring, SimulatedDisk.Mount process, SecretArithmetic engine) {
    return new ShareSource() {
      @Override
      public ShareVault open() {
        try (Passphrase passphrase = passphrase()) {
          return ShareVault.open(path, ring, device, passphrase, engine);
        }
      }

      @Override
      public boolean has(String key, PublicRecord sharing) {
        return holds(key, sharing);
      }

      @Override
      public Optional<Path> folder() {
        look();
        return process.isEnded() ? Optional.empty() : Optional.of(path);
      }

      @Override
      public VaultKey sealingKey() throws IOException {
        process.require(true);
        try (Passphrase passphrase = passphrase()) {
          return ShareVault.sealingKey(path, passphrase, engine);
        }
      }

      @Override
      public VaultKey vaultKey(byte[] file) {
        try (Passphrase passphrase = passphrase()) {
          return ShareSealing.vaultOf(file, passphrase, engine);
        }
      }
    };
  }

  public void watch(Consumer<Change> changes) {
    watcher = changes;
    seen = files();
  }

  /** Reports what has changed since the last look. */
  public void look() {
    if (watcher == null) {
      return;
    }
    Change change = new Change(seen, files());
    seen = change.after();
    if (!change.names().isEmpty()) {
      watcher.accept(change);
    }
  }

  /** Leaves a change of shares half done: its last file is not yet written, or only overwritten. */
  public void tear(Change change) {
    String last = change.names().get(change.names().size() - 1);
    Octets old = change.before().get(last);
    if (old == null) {
      delete(path.resolve(last));
    } else {
      put(last, Octets.of(new byte[old.length()]));
    }
    seen = files();
  }

  /** Replaces all files with an older copy. No process may be running. */
  public void restore(Map<String, Octets> older) {
    for (String name : files().keySet()) {
      delete(path.resolve(name));
      if (!older.containsKey(name)) {
        lost.add(name);
      }
    }
    older.forEach(this::put);
    seen = older;
  }

  /** Returns true if a restore took away a share of this epoch of the key. */
  public boolean hasLost(Ring.KeySet key) {
    return key.families().values().stream()
        .anyMatch(sharing -> lost.stream().anyMatch(name -> isOf(name, sharing)));
  }

  /** Returns true if the shares of all families of a key are on disk, locked or not. */
  public boolean holds(Ring.KeySet key) {
    return key.families().values().stream()
        .allMatch(sharing -> holds(key.name(), sharing) || isLocked(key.name(), sharing));
  }

  /** A lock lists the names of the files in it. */
  private boolean isLocked(String key, PublicRecord sharing) {
    Octets lock = files().getOrDefault(key + ".lock", Octets.EMPTY);
    return new String(lock.toByteArray(), StandardCharsets.US_ASCII).contains(ending(sharing));
  }

  /** Returns true if all rows of a share are on disk. */
  public boolean holds(String key, PublicRecord sharing) {
    return ShareVault.has(path, key, sharing);
  }

  /** Returns the names of the files that belong to none of the given sharings. */
  public List<String> besides(Collection<PublicRecord> sharings) {
    return files().keySet().stream()
        .filter(name -> sharings.stream().noneMatch(sharing -> isOf(name, sharing)))
        .toList();
  }

  /** Returns true if any file of a share is on disk, whole or not. */
  public boolean hasPartOf(PublicRecord sharing) {
    return files().keySet().stream().anyMatch(name -> isOf(name, sharing));
  }

  private static boolean isOf(String file, PublicRecord sharing) {
    return file.endsWith(ending(sharing));
  }

  private static String ending(PublicRecord sharing) {
    return "-" + sharing.keyId().toString().substring(0, 8) + SHARE;
  }

  /** Returns the content of all files, by name. */
  public Map<String, Octets> files() {
    Map<String, Octets> files = new TreeMap<>();
    try (Stream<Path> all = Files.list(path)) {
      for (Path file : all.toList()) {
        files.put(file.getFileName().toString(), Octets.of(Files.readAllBytes(file)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  private void put(String name, Octets content) {
    try {
      DurableFiles.create(path.resolve(name), content.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    scratch.close();
  }
}
