package io.countersign.protocol.internal.io;

import io.countersign.protocol.internal.io.FileAccess.Exposure;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The Windows side of {@link FileAccess}. A file is private if only its owner, the user and those
 * who control the user's profile have access. The last are normally SYSTEM and Administrators,
 * whose names Windows translates and whose identifiers Java does not give.
 */
final class Acls {
  private static final Set<AclEntryPermission> WRITING =
      Set.of(
          AclEntryPermission.WRITE_DATA,
          AclEntryPermission.APPEND_DATA,
          AclEntryPermission.DELETE,
          AclEntryPermission.DELETE_CHILD,
          AclEntryPermission.WRITE_ACL,
          AclEntryPermission.WRITE_OWNER);

  private record Initial(String name, List<AclEntry> value)
      implements FileAttribute<List<AclEntry>> {}

  private Acls() {}

  static FileAttribute<?> forFile(FileSystem system) throws IOException {
    return fullControl(system);
  }

  static FileAttribute<?> forDirectory(FileSystem system) throws IOException {
    return fullControl(system, AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
  }

  private static Initial fullControl(FileSystem system, AclEntryFlag... flags) throws IOException {
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPermissions(AclEntryPermission.values())
            .setFlags(flags);
    return new Initial(
        "acl:acl", trusted(system).stream().map(user -> entry.setPrincipal(user).build()).toList());
  }

  /** Adds the entries that the file's directory passes on to files. */
  static void inherit(Path file) throws IOException {
    Set<AclEntry> entries = new LinkedHashSet<>(view(file).getAcl());
    for (AclEntry entry : view(file.toAbsolutePath().resolveSibling("")).getAcl()) {
      if (entry.flags().contains(AclEntryFlag.FILE_INHERIT)) {
        entries.add(AclEntry.newBuilder(entry).setFlags().build());
      }
    }
    if (!entries.isEmpty()) { // A FAT volume has none.
      view(file).setAcl(new ArrayList<>(entries));
    }
  }

  static Optional<Exposure> accessByOthers(Path path) throws IOException {
    Set<AclEntryPermission> unwanted = EnumSet.of(AclEntryPermission.READ_DATA);
    unwanted.addAll(WRITING);
    return exposure(path, unwanted);
  }

  static Optional<Exposure> writingByOthers(Path path) throws IOException {
    return exposure(path, WRITING);
  }

  private static Optional<Exposure> exposure(Path path, Set<AclEntryPermission> unwanted)
      throws IOException {
    List<AclEntry> entries = view(path).getAcl();
    if (entries.isEmpty()) { // Java's form of a missing list, which allows everything.
      return Optional.of(new Exposure("no access control list", "copy it into your user profile"));
    }
    Set<UserPrincipal> others = holders(entries, unwanted);
    others.removeAll(trusted(path.getFileSystem()));
    others.remove(Files.getOwner(path));
    return others.stream()
        .findFirst()
        .map(UserPrincipal::getName)
        .map(name ->
            new Exposure(
                "an access control entry for " + name,
                "copy it into your user profile, or remove the access of "
                    + name
                    + " with icacls"));
  }

  private static Set<UserPrincipal> holders(List<AclEntry> entries, Set<AclEntryPermission> any) {
    Set<UserPrincipal> holders = new LinkedHashSet<>();
    for (AclEntry entry : entries) {
      if (entry.type() == AclEntryType.ALLOW
          && !entry.flags().contains(AclEntryFlag.INHERIT_ONLY)
          && !Collections.disjoint(entry.permissions(), any)) {
        holders.add(entry.principal());
      }
    }
    return holders;
  }

  private static Set<UserPrincipal> trusted(FileSystem system) throws IOException {
    Set<UserPrincipal> trusted = holders(profile(system), Set.of(AclEntryPermission.WRITE_ACL));
    String user = System.getProperty("user.name");
    try {
      trusted.add(system.getUserPrincipalLookupService().lookupPrincipalByName(user));
    } catch (UserPrincipalNotFoundException e) {
      // A service runs under the machine's name, and is known only by its profile.
      if (trusted.isEmpty()) {
        throw new IOException(
            "Windows knows neither the account "
                + user
                + " nor its profile: use an account that has a profile",
            e);
      }
    }
    return trusted;
  }

  private static List<AclEntry> profile(FileSystem system) throws IOException {
    try {
      return view(system.getPath(System.getProperty("user.home"))).getAcl();
    } catch (NoSuchFileException | InvalidPathException noProfile) {
      return List.of();
    }
  }

  private static AclFileAttributeView view(Path path) {
    return Files.getFileAttributeView(path, AclFileAttributeView.class);
  }
}
