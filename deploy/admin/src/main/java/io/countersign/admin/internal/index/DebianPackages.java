package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.ClearSignedFormat;
import io.countersign.protocol.internal.text.Printable;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.io.input.CloseShieldInputStream;

/** Reads what a Debian package says of itself; see deb(5) and dsc(5). */
final class DebianPackages {
  private static final int MAX_CONTROL = 4 * 1024 * 1024;

  /** It also holds the scripts, and a hash of each of the package's files. */
  private static final long MAX_CONTROL_ARCHIVE = 256L << 20;

  private DebianPackages() {}

  /**
   * Returns the control file of a binary package.
   *
   * @param path names the file in messages
   */
  static Stanza control(String path, Path file) throws IOException {
    byte[] control;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      try {
        control = controlIn(path, new ArArchiveInputStream(in));
      } catch (IndexException e) {
        throw e;
      } catch (IOException | RuntimeException e) {
        throw unreadable(path, Printable.cause(e));
      }
    }
    return Stanza.only("the control file of " + path, control);
  }

  private static byte[] controlIn(String path, ArArchiveInputStream members) throws IOException {
    ArArchiveEntry member = members.getNextEntry();
    if (member == null || !member.getName().equals("debian-binary")) {
      throw unreadable(path, "it does not begin with debian-binary");
    }
    do {
      member = members.getNextEntry();
    } while (member != null && member.getName().startsWith("_"));
    if (member == null || !Unpacker.plainName(member.getName()).equals("control.tar")) {
      throw unreadable(path, "it has no control.tar");
    }
    String name = path + "/" + member.getName();
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(
            Unpacker.open(name, CloseShieldInputStream.wrap(members), MAX_CONTROL_ARCHIVE))) {
      byte[] control = null;
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        if (entry.getName().matches("(\\./)?control")) {
          if (control != null) {
            throw unreadable(path, "it has two control files");
          }
          control = bounded(path, tar);
        }
      }
      if (control == null) {
        throw unreadable(path, "it has no control file");
      }
      return control;
    }
  }

  /** Returns the fields of a {@code .dsc}. Its own signature, if it has one, is not verified. */
  static Stanza source(String path, Path file) throws IOException {
    byte[] text;
    try (InputStream in = Files.newInputStream(file)) {
      text = bounded(path, in);
    }
    try {
      boolean signed = new String(text, ISO_8859_1).stripLeading().startsWith("-----BEGIN");
      return Stanza.only(path, signed ? ClearSignedFormat.text(file) : text);
    } catch (FormatException e) {
      throw unreadable(path, String.valueOf(e.getMessage()));
    }
  }

  private static byte[] bounded(String path, InputStream in) throws IOException {
    byte[] text = in.readNBytes(MAX_CONTROL + 1);
    if (text.length > MAX_CONTROL) {
      throw unreadable(path, "its fields take more than " + (MAX_CONTROL >> 20) + " MiB");
    }
    return text;
  }

  private static IndexException unreadable(String path, String cause) {
    return new IndexException(
        "%s cannot be read as a Debian package (%s): build it again with dpkg's tools"
            .formatted(IndexPaths.shown(path), cause));
  }
}
