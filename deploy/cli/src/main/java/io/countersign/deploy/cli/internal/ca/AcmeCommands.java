package io.countersign.deploy.cli.internal.ca;

import io.countersign.acme.internal.AccountReport;
import io.countersign.acme.internal.AcmeAdministration;
import io.countersign.acme.internal.Allowance;
import io.countersign.acme.internal.Bindings;
import io.countersign.admin.internal.hosts.ring.NodeHost;
import io.countersign.client.ca.RevocationReason;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca acme}. */
@Command(
    name = "acme",
    description = {
      "Set up ACME, and manage its accounts and bindings.",
      "Manage accounts on the server's machine, as its user or with sudo. The server may be running, and follows at once. See docs/sign/acme.md."
    },
    subcommands = {
      AcmeValidatorCommand.class,
      AcmeServersCommand.class,
      AcmeInitCommand.class,
      AcmeCommands.Find.class,
      AcmeCommands.Bind.class,
      AcmeCommands.Change.class,
      AcmeCommands.Deactivate.class
    },
    mixinStandardHelpOptions = true)
public final class AcmeCommands {
  /** The options that select a server. */
  static final class Server {
    @Mixin private RingOptions ring = new RingOptions();

    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "The server's issuing key, if this requester has several servers.")
    private Optional<String> key = Optional.empty();

    AcmeAdministration open() throws IOException {
      return new AcmeAdministration(
          NodeHost.requireRequester(ring.existing()), key, Optional.empty());
    }

    int print(Object json, List<String> lines) {
      if (ring.json()) {
        Console.json(json);
      } else {
        lines.forEach(Console::print);
      }
      return ExitCode.DONE.code();
    }
  }

  /** The options that label and limit. */
  static final class Limits {
    @Option(
        names = "--label",
        paramLabel = "TEXT",
        description = "Whose it is, for lists and the server's output.")
    private Optional<String> label = Optional.empty();

    @Option(
        names = "--permit",
        paramLabel = "RULE",
        description =
            "Allow only dns:DOMAIN with the names below it, or ip:ADDRESS/BITS. May be repeated, and replaces earlier rules. 'all' removes them.")
    private List<String> permitted = new ArrayList<>();

    @Option(
        names = "--orders-per-hour",
        paramLabel = "N",
        description = "The limit for each account. 0 restores the default.")
    private Optional<Integer> rate = Optional.empty();

    @Option(
        names = "--uses",
        paramLabel = "N",
        description = "How many accounts a binding may make (at first: 1).")
    private Optional<Integer> uses = Optional.empty();

    Allowance applyTo(Allowance old) {
      List<String> rules = permitted.equals(List.of("all")) ? List.of() : permitted;
      return new Allowance(
          label.orElse(old.label()),
          permitted.isEmpty() ? old.permitted() : rules,
          rate.orElse(old.ordersPerHour()));
    }
  }

  @Command(
      name = "list",
      description = {
        "List bindings and accounts, or trace a certificate.",
        "Example: countersign ca acme list www.corp.example"
      },
      mixinStandardHelpOptions = true)
  static final class Find implements Callable<Integer> {
    @Mixin private Server server = new Server();

    @Parameters(
        arity = "0..1",
        paramLabel = "TEXT",
        description =
            "An id, a part of a label or contact, or a certificate's name or serial number. Adds the unexpired certificates, or that of the serial number.")
    private String text = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
      AccountReport found = server.open().find(text);
      return server.print(found, AccountText.lines(found));
    }
  }

  @Command(
      name = "bind",
      description = {
        "Make an external account binding, with which clients register.",
        "Its label and limits apply to the accounts that it makes.",
        "Example: countersign ca acme bind --label shop --permit dns:shop.corp.example --uses 5"
      },
      mixinStandardHelpOptions = true)
  static final class Bind implements Callable<Integer> {
    @Mixin private Server server = new Server();
    @Mixin private Limits limits = new Limits();

    @Option(
        names = "--for",
        paramLabel = "DURATION",
        converter = DurationConverter.Days.class,
        description = "How long clients can register with it (default: 30d).")
    private Duration validity = Bindings.VALIDITY;

    @Override
    public Integer call() throws IOException, InterruptedException {
      Bindings.Binding binding =
          server.open().bind(limits.applyTo(Allowance.NONE), limits.uses.orElse(1), validity);
      return server.print(binding, List.of(binding.options()));
    }
  }

  @Command(
      name = "set",
      description = {
        "Change the label or limits of an account or a binding.",
        "An account keeps to its own names and to its binding's.",
        "Example: countersign ca acme set ID --orders-per-hour 1000"
      },
      mixinStandardHelpOptions = true)
  static final class Change implements Callable<Integer> {
    @Mixin private Server server = new Server();
    @Mixin private Limits limits = new Limits();

    @Parameters(paramLabel = "ID", description = "The account or binding.")
    private String id = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
      AccountReport now =
          server
              .open()
              .set(
                  id,
                  limits::applyTo,
                  limits.uses.map(OptionalInt::of).orElseGet(OptionalInt::empty));
      return server.print(now, AccountText.lines(now));
    }
  }

  @Command(
      name = "deactivate",
      description = {
        "Shut off an account or a binding for good.",
        "Example: countersign ca acme deactivate ID --revoke key-compromise",
        "Exit codes: 0 done; 1 no such id, or certificates of a former key are left; 2 it is deactivated, but no CRL was signed."
      },
      mixinStandardHelpOptions = true)
  static final class Deactivate implements Callable<Integer> {
    @Mixin private Server server = new Server();

    @Mixin private Confirmation confirmation = new Confirmation();

    @Parameters(paramLabel = "ID", description = "The account or binding.")
    private String id = "";

    @Option(
        names = "--with-accounts",
        description = "Also deactivate the accounts that the binding has made.")
    private boolean withAccounts;

    @Option(
        names = "--revoke",
        paramLabel = "REASON",
        converter = Labels.Reasons.class,
        description =
            "Also revoke the accounts' certificates, for a reason of 'ca revoke', such as key-compromise.")
    private @Nullable RevocationReason reason;

    @Override
    public Integer call() throws IOException, InterruptedException {
      AcmeAdministration accounts = server.open();
      confirmation.require(
          List.of(
              "%s%s will be shut off for good%s."
                  .formatted(
                      id,
                      withAccounts ? " and its accounts" : "",
                      reason == null ? "" : ", and their certificates revoked")),
          server.ring.isNonInteractive());
      AcmeAdministration.Ended ended =
          accounts.deactivate(id, withAccounts, Optional.ofNullable(reason), Console::say);
      int done =
          server.print(ended, ended.revoked().stream().map(serial -> "revoked " + serial).toList());
      if (!ended.left().isEmpty()) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "this requester can no longer revoke %s: an administrator revokes them, or their issuer, with 'countersign ca revoke'"
                .formatted(String.join(", ", ended.left())));
      }
      return done;
    }
  }
}
