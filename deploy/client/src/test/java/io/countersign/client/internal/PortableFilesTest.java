package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A client's files on simulated Windows and macOS file systems. */
@Isolated("changes user.home")
class PortableFilesTest {
  private static FileSystem windows() {
    return Jimfs.newFileSystem(
        Configuration.windows().toBuilder()
            .setAttributeViews("basic", "owner", "dos")
            .addAttributeProvider(new InitialAcls())
            .build());
  }

  private static void allow(Path path, String name, AclEntryPermission permission)
      throws IOException {
    AclEntry entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(
                path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name))
            .setPermissions(permission)
            .setFlags(AclEntryFlag.FILE_INHERIT)
            .build();
    Files.setAttribute(path, "acl:acl", List.of(entry));
  }

  @Test
  void windowsReplacesASecretAndKeepsItPrivate() throws IOException {
    try (FileSystem system = windows()) {
      Path folder = system.getPath("C:\\Users\\Ada L\\ci");
      Files.createDirectories(folder, FileAccess.privateDirectory(folder));
      Path file = folder.resolve("key");
      DurableFiles.create(file, new byte[] {1});
      DurableFiles.replace(file, new byte[] {2});
      assertThat(Files.readAllBytes(file)).containsExactly(2);
      assertThat(FileAccess.accessByOthers(file)).isEmpty();
      assertThat(FileAccess.accessByOthers(folder)).isEmpty();
    }
  }

  @Test
  void windowsPublishesAResultToTheReadersOfItsDirectory() throws IOException {
    try (FileSystem system = windows()) {
      allow(system.getPath("C:\\work"), "Users", AclEntryPermission.READ_DATA);
      Path file = system.getPath("a.sig");
      try (StagedFile staged = StagedFile.beside(file)) {
        assertThat(FileAccess.accessByOthers(staged.path())).isEmpty();
        staged.create();
      }
      assertThat(FileAccess.accessByOthers(file).orElseThrow().remedy())
          .contains("Users with icacls");
      assertThat(FileAccess.writingByOthers(file)).isEmpty();
    }
  }

  @Test
  void windowsTrustsOnlyThoseWhoControlTheProfile() throws IOException {
    String home = System.setProperty("user.home", "C:\\work");
    try (FileSystem system = windows()) {
      Path file = Files.createFile(system.getPath("key"));
      assertThat(FileAccess.accessByOthers(file).orElseThrow().state())
          .isEqualTo("no access control list");
      allow(file, "Administratoren", AclEntryPermission.WRITE_DATA);
      allow(system.getPath("C:\\work"), "Administratoren", AclEntryPermission.READ_DATA);
      assertThat(FileAccess.writingByOthers(file)).isPresent();
      allow(system.getPath("C:\\work"), "Administratoren", AclEntryPermission.WRITE_ACL);
      assertThat(FileAccess.accessByOthers(file)).isEmpty();
    } finally {
      System.setProperty("user.home", home);
    }
  }

  @Test
  void macOsUsesModes() throws IOException {
    try (FileSystem system =
        Jimfs.newFileSystem(
            Configuration.osX().toBuilder().setAttributeViews("basic", "owner", "posix").build())) {
      Path file = system.getPath("key");
      DurableFiles.create(file, new byte[] {1});
      assertThat(FileAccess.accessByOthers(file)).isEmpty();
      FileAccess.publish(file);
      assertThat(FileAccess.accessByOthers(file))
          .contains(new FileAccess.Exposure("mode rw-r--r--", "run chmod 600 on it"));
      assertThat(FileAccess.writingByOthers(file)).isEmpty();
    }
  }
}
