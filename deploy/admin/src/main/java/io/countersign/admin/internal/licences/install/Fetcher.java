package io.countersign.admin.internal.licences.install;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.link.PartialBundle;
import io.countersign.client.internal.link.Terminal;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.Suite;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A terminal's download of one product. A repeated call resumes it. */
public record Fetcher(FetchSource source, String product, StageListener listener) {
  /** A listener that can tell the stages of a download from other lines. */
  @FunctionalInterface
  public interface StageListener extends Listener {
    default void begin(String title) {
      progress(title);
    }

    /** Receives the progress of the current stage, which replaces the one before. */
    default void detail(String line) {}
  }

  /**
   * A fetched release.
   *
   * @param latest true if a latest statement was checked
   * @param changed false if that version was installed already
   */
  public record Fetched(
      String product,
      String version,
      String sha256,
      String path,
      boolean latest,
      boolean changed) {}

  private interface Use {
    Fetched of(Terminal.Grant grant) throws IOException;
  }

  /** Writes a new bundle, by default as PRODUCT-VERSION.bundle. */
  public Fetched toBundle(@Nullable Path output) throws IOException {
    return withGrant(grant -> write(grant, output));
  }

  /** Writes the checked package alone. */
  public void toPackage(Path file) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    withGrant(grant -> {
      download(grant, part);
      try (Bundle bundle = Bundle.open(part);
          OutputStream out = Files.newOutputStream(file)) {
        bundle.copyPackage(grant.licence(), out);
      }
      Files.delete(part);
      return fetched(grant, file, true);
    });
  }

  /** Installs the package by the rules of {@link Installation}. */
  public Fetched install(Path into) throws IOException {
    if (Files.exists(into.resolve("current"))
        && Suite.byId(source.suite()).filter(Suite::anonymous).isPresent()) {
      throw new AdminException(
          Reason.REFUSED,
          "an anonymous suite never updates an installation: give --key, --cert and another suite");
    }
    return withGrant(grant -> unpack(grant, into));
  }

  private Fetched withGrant(Use use) throws IOException {
    try {
      return use.of(source.grant(product));
    } catch (LinkException e) {
      boolean refused = e.check().matches("link:(recipient|expired|certificate|ticket|time)");
      throw new AdminException(
          refused ? Reason.REFUSED : Reason.INTEGRITY, String.valueOf(e.getMessage()));
    } catch (EvidenceException e) {
      throw BundleInstaller.failure(e, source.trust().toString());
    }
  }

  private Fetched write(Terminal.Grant grant, @Nullable Path output) throws IOException {
    Path file =
        output == null ? Path.of(product + "-" + grant.licence().version() + ".bundle") : output;
    if (Files.exists(file)) {
      throw new AdminException(
          Reason.LOCAL, file + " exists already: remove it, or name another with -o");
    }
    Path part = file.resolveSibling(file.getFileName() + ".part");
    download(grant, part);
    Files.move(part, file);
    return fetched(grant, file, true);
  }

  private Fetched unpack(Terminal.Grant grant, Path folder) throws IOException {
    Licence licence = grant.licence();
    try (VersionedDirectory directory = Installation.open(folder, listener)) {
      Path part = folder.resolve("fetch.part");
      Installation.Result result =
          Installation.install(
              directory,
              out -> {
                var version =
                    new VersionedDirectory.Version(licence.version().text(), licence.sha256());
                if (Files.exists(directory.path(version))) {
                  return;
                }
                download(grant, part);
                listener.begin("installing");
                try (Bundle bundle = Bundle.open(part)) {
                  bundle.copyPackage(licence, out);
                }
              },
              licence,
              grant.latest().orElse(null),
              Unpacker.Limits.forPackage(licence.size()),
              listener);
      Files.deleteIfExists(part);
      return fetched(grant, folder.resolve("current"), result.changed());
    }
  }

  private void download(Terminal.Grant grant, Path part) throws IOException {
    PartialBundle.complete(part, grant, source.packages(), new Progress(grant.licence(), listener));
  }

  private Fetched fetched(Terminal.Grant grant, Path path, boolean changed) {
    Licence licence = grant.licence();
    return new Fetched(
        product,
        licence.version().text(),
        licence.sha256(),
        path.toString(),
        grant.latest().isPresent(),
        changed);
  }

  /** The reporter of a download's start, and of each further percent. */
  private static final class Progress implements LongConsumer {
    private final Licence licence;
    private final StageListener listener;
    private long shown = -1;

    Progress(Licence licence, StageListener listener) {
      this.licence = licence;
      this.listener = listener;
    }

    @Override
    public void accept(long done) {
      long percent = done * 100 / licence.size();
      if (shown < 0) {
        listener.begin(
            "fetching %s %s, %d bytes%s"
                .formatted(
                    licence.product(),
                    licence.version(),
                    licence.size(),
                    done == 0 ? "" : ", resuming at " + done));
      } else if (percent > shown) {
        listener.detail("%d%%, %d MiB".formatted(percent, done >> 20));
      }
      shown = percent;
    }
  }
}
