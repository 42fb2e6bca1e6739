package io.countersign.deploy.cli.internal.call;

import io.countersign.admin.internal.service.LocalUsers;
import io.countersign.admin.internal.service.ServiceNodes;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign service user}. */
@Command(
    name = "user",
    description = {
      "Manage the local users of a service on this machine.",
      "Each node has its own user file. A change counts from the next logon. Only the policy gives a"
          + " user any right. Under dual control it must also list the entry that 'service status' shows."
    },
    subcommands = {UserCommands.Add.class, UserCommands.Remove.class, UserCommands.Listing.class},
    mixinStandardHelpOptions = true)
public final class UserCommands {
  private static final String EXITS = "Exit codes: 0 done; 1 local error.";

  /** The options that find a service on this machine. */
  static final class Place {
    @Mixin RingOptions ring = new RingOptions();

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "The service's node.conf (default: that of the ring's only service here).")
    private @Nullable Path config;

    Path config() throws IOException {
      List<Path> configs =
          config == null ? ServiceNodes.configs(ring.folder(), "--config FILE") : List.of(config);
      if (configs.size() > 1) {
        throw new CommandFailure(ExitCode.LOCAL, "choose a service with --config: " + configs);
      }
      return configs.get(0);
    }

    LocalUsers users() throws IOException {
      return LocalUsers.of(config());
    }

    int report(String name, String result, String more) {
      if (ring.json()) {
        Console.json(Map.of("name", LocalUsers.logonName(name), "result", result));
      } else {
        Console.print(result + " " + LocalUsers.logonName(name) + more);
      }
      return ExitCode.DONE.code();
    }
  }

  @Command(
      name = "add",
      description = {
        "Add a local user, or replace their password and groups.",
        "Example: countersign service user add billing --password-file billing.password",
        EXITS
      },
      mixinStandardHelpOptions = true)
  static final class Add implements Callable<Integer> {
    @Mixin private Place place = new Place();

    @Parameters(paramLabel = "NAME", description = "The user, who logs on as local:NAME.")
    private String name = "";

    @Option(
        names = "--group",
        paramLabel = "NAME",
        split = ",",
        description = "A group, which a policy names as group:local:NAME.")
    private List<String> groups = new ArrayList<>();

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description = "File with the password, of at least 12 characters (default: ask).")
    private @Nullable Path passwordFile;

    @Option(names = "--force", description = "Replace a user who exists.")
    private boolean force;

    @Override
    public Integer call() throws IOException {
      LocalUsers users = place.users();
      if (!force) {
        users.requireAbsent(name);
      }
      boolean script = place.ring.isNonInteractive();
      char[] password = Passwords.read(passwordFile, "New password", script);
      char[] again =
          passwordFile == null ? Passwords.read(null, "New password again", script) : password;
      try {
        if (!Arrays.equals(password, again)) {
          throw new CommandFailure(ExitCode.LOCAL, "the two passwords differ; nothing was changed");
        }
        boolean added = users.put(name, password, Set.copyOf(groups));
        return place.report(name, added ? "added" : "replaced", "");
      } finally {
        Arrays.fill(password, '\0');
        Arrays.fill(again, '\0');
      }
    }
  }

  @Command(
      name = "remove",
      description = {
        "Remove a local user.",
        "Their tokens stay valid until they expire. To end their rights at once, change the policy.",
        "Example: countersign service user remove billing",
        EXITS
      },
      mixinStandardHelpOptions = true)
  static final class Remove implements Callable<Integer> {
    @Mixin private Place place = new Place();
    @Mixin private Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "NAME", description = "The user.")
    private String name = "";

    @Override
    public Integer call() throws IOException {
      place.users().remove(name, confirmation.listener(place.ring.isNonInteractive()));
      return place.report(name, "removed", "; their tokens stay valid until they expire");
    }
  }

  @Command(
      name = "list",
      description = {
        "List the local users and their groups.",
        "Example: countersign service user list",
        EXITS
      },
      mixinStandardHelpOptions = true)
  static final class Listing implements Callable<Integer> {
    @Mixin private Place place = new Place();

    @Override
    public Integer call() throws IOException {
      List<LocalUsers.User> rows = place.users().list();
      if (place.ring.json()) {
        Console.json(Map.of("users", rows));
      } else {
        rows.forEach(
            row -> Console.print((row.name() + "  " + String.join(",", row.groups())).strip()));
      }
      return ExitCode.DONE.code();
    }
  }
}
