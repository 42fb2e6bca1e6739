package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.service.internal.logon.LogonConfig;
import io.countersign.service.internal.logon.UserFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The users in a service's own user file. A name may have the prefix {@code local:}. */
public record LocalUsers(Path file) {
  private static final String PREFIX = "local:";

  /** A user's logon name and sorted groups. */
  public record User(String name, List<String> groups) {}

  /** Returns the users of the service with this node.conf. */
  public static LocalUsers of(Path config) throws IOException {
    return ServiceNodes.part(NodeConfigReader.read(config))
        .block("logon", LogonConfig::read)
        .usersFile()
        .map(LocalUsers::new)
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "this service has no local users: set service.logon.local.users-file in "
                    + config));
  }

  public static String logonName(String name) {
    return PREFIX + bare(name);
  }

  private static String bare(String name) {
    return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
  }

  public void requireAbsent(String name) throws IOException {
    if (UserFile.read(file).containsKey(bare(name))) {
      throw new AdminException(
          Reason.LOCAL, name + " exists: add --force to replace their password and groups");
    }
  }

  /** Adds or replaces a user, and returns true if they are new. The caller wipes the password. */
  public boolean put(String name, char[] password, Set<String> groups) throws IOException {
    return UserFile.put(file, bare(name), password, groups);
  }

  /** Removes a user once the listener confirms it. */
  public void remove(String name, Listener listener) throws IOException {
    if (!UserFile.read(file).containsKey(bare(name))) {
      throw new AdminException(
          Reason.LOCAL, "there is no user " + name + ": see countersign service user list");
    }
    if (!listener.confirm(
        List.of(logonName(name) + " will no longer be able to log on at this node"))) {
      throw new AdminException(Reason.LOCAL, RingUpdater.NOT_CONFIRMED);
    }
    UserFile.remove(file, bare(name));
  }

  public List<User> list() throws IOException {
    List<User> users = new ArrayList<>();
    UserFile.read(file)
        .forEach((name, user) ->
            users.add(new User(PREFIX + name, user.groups().stream().sorted().toList())));
    return users;
  }
}
