package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.change.RecordDelivery;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.history.RecordSummary;
import io.countersign.admin.internal.key.KeyDeletion;
import io.countersign.admin.internal.policy.Changes;
import io.countersign.admin.internal.policy.MemberRights;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.change.FormatsCommand;
import io.countersign.deploy.cli.internal.device.AddDeviceCommand;
import io.countersign.deploy.cli.internal.device.RefreshCommand;
import io.countersign.deploy.cli.internal.device.RemoveDeviceCommand;
import io.countersign.deploy.cli.internal.device.ReplaceDeviceCommand;
import io.countersign.deploy.cli.internal.device.ReshareCommand;
import io.countersign.deploy.cli.internal.history.DiffCommand;
import io.countersign.deploy.cli.internal.history.HistoryCommand;
import io.countersign.deploy.cli.internal.member.AddNodeCommand;
import io.countersign.deploy.cli.internal.member.AddRequesterCommand;
import io.countersign.deploy.cli.internal.member.AddressCommand;
import io.countersign.deploy.cli.internal.member.ReplaceNodeCommand;
import io.countersign.deploy.cli.internal.member.WelcomeCommand;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.policy.AddAgentCommand;
import io.countersign.deploy.cli.internal.policy.AddRoleCommand;
import io.countersign.deploy.cli.internal.policy.AllowCopyCommand;
import io.countersign.deploy.cli.internal.policy.CertificateCommand;
import io.countersign.deploy.cli.internal.policy.ClassCommands;
import io.countersign.deploy.cli.internal.policy.EndDelegationCommand;
import io.countersign.deploy.cli.internal.policy.EngineCommands;
import io.countersign.deploy.cli.internal.policy.KeySettingsCommand;
import io.countersign.deploy.cli.internal.policy.LimitsCommand;
import io.countersign.deploy.cli.internal.policy.ManufacturerCommands;
import io.countersign.deploy.cli.internal.policy.MembersCommand;
import io.countersign.deploy.cli.internal.policy.QuorumCommand;
import io.countersign.deploy.cli.internal.policy.ReplaceCardCommand;
import io.countersign.deploy.cli.internal.policy.RightsCommand;
import io.countersign.deploy.cli.internal.policy.RulesCommand;
import io.countersign.deploy.cli.internal.servicepolicy.AdminPolicyCommand;
import io.countersign.deploy.cli.internal.software.SoftwareCommand;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign admin}: changes to a running ring. Each change is a new configuration record,
 * signed by the admin key like any document, so it needs approvals at t devices (I3).
 */
@Command(
    name = "admin",
    description = {
      "Change the configuration of a running ring.",
      "Each change is a new configuration record that the admin key (swa) must sign, so"
          + " it needs approval like any other signature."
    },
    mixinStandardHelpOptions = true,
    subcommands = {
      MembersCommand.class,
      HistoryCommand.class,
      DiffCommand.class,
      AddAgentCommand.class,
      ReplaceCardCommand.class,
      AllowCopyCommand.class,
      AddRoleCommand.class,
      EndDelegationCommand.class,
      RightsCommand.class,
      QuorumCommand.class,
      KeySettingsCommand.class,
      LimitsCommand.class,
      RulesCommand.class,
      AdminPolicyCommand.class,
      ManufacturerCommands.class,
      ClassCommands.class,
      EngineCommands.class,
      ExportKeyCommand.class,
      CertificateCommand.class,
      AddRequesterCommand.class,
      AddNodeCommand.class,
      AddressCommand.class,
      ReplaceNodeCommand.class,
      WelcomeCommand.class,
      AddDeviceCommand.class,
      RemoveDeviceCommand.class,
      ReplaceDeviceCommand.class,
      ReshareCommand.class,
      RefreshCommand.class,
      AddKeyCommand.class,
      RenewCommand.class,
      PurposesCommand.class,
      SoftwareCommand.class,
      FormatsCommand.class
    })
public final class AdminCommands {
  private final Clock clock = Clock.systemUTC();

  @Command(
      name = "revoke",
      description = {
        "Revoke a party or an approver permanently.",
        "NAME is a node, requester, approver, heartbeat source or satellite. It is refused"
            + " as soon as the new configuration record applies, even during a signing attempt.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int revoke(
      @Mixin RingOptions options,
      @Mixin ChangeOptions admin,
      @Parameters(paramLabel = "NAME", description = "The party or approver to revoke.")
          String name)
      throws IOException, InterruptedException {
    return admin.run(options, updater -> MemberRights.revoke(updater, name));
  }

  @Command(
      name = "extend",
      description = {
        "Extend the validity of approvers' cards.",
        "This also works after they have expired. 'admin renew --all' extends TLS"
            + " certificates too.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int extend(
      @Mixin RingOptions options,
      @Mixin ChangeOptions admin,
      @Option(
              names = "--days",
              paramLabel = "DURATION",
              defaultValue = "825d",
              converter = DurationConverter.Days.class,
              description = "Validity from now (default: 825d; a bare number is days).")
          Duration validity,
      @Parameters(
              paramLabel = "AGENT",
              arity = "0..*",
              description = "The approvers whose cards to extend (default: all).")
          @Nullable List<String> agents)
      throws IOException, InterruptedException {
    if (validity.toDays() < 1) {
      throw new CommandFailure(ExitCode.LOCAL, "--days must be at least 1 day");
    }
    List<String> whose = agents == null ? List.of() : agents;
    Instant until = clock.instant().plus(validity).truncatedTo(ChronoUnit.DAYS);
    return admin.apply(
        options,
        ring -> Changes.extend(ring, whose, until),
        "cards of "
            + (whose.isEmpty() ? "all agents" : String.join(", ", whose))
            + " are valid for "
            + Durations.text(validity));
  }

  @Command(
      name = "guard",
      description = {
        "Change the heartbeat and satellite rules of devices.",
        "The command shows the change and, at a terminal, asks for confirmation. Devices"
            + " apply it without a restart. Time already spent without heartbeats still counts.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int guard(
      @Mixin RingOptions options,
      @Mixin ChangeOptions admin,
      @Mixin GuardOptions guard,
      @Parameters(
              paramLabel = "DEVICE",
              arity = "0..*",
              description = "The devices to change (default: all).")
          @Nullable List<String> devices)
      throws IOException, InterruptedException {
    List<String> whose = devices == null ? List.of() : devices;
    return admin.run(options, updater -> guard.change().apply(updater, whose));
  }

  @Command(
      name = "delete-key",
      description = {
        "Delete a key and destroy its shares.",
        "This cannot be undone. Existing signatures can still be verified. At a terminal,"
            + " the command asks for confirmation.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int deleteKey(
      @Mixin RingOptions options,
      @Mixin ChangeOptions admin,
      @Parameters(
              paramLabel = "KEY",
              description = "The key to delete. The admin key (swa) cannot be deleted.")
          String name)
      throws IOException, InterruptedException {
    return admin.run(options, updater -> KeyDeletion.apply(updater, name));
  }

  @Command(
      name = "record",
      description = {
        "Fetch and show the current configuration record.",
        "Exit codes: 0 done; 2 coordinator unreachable; 6 integrity failure."
      },
      mixinStandardHelpOptions = true)
  int record(@Mixin RingOptions options) throws IOException, InterruptedException {
    try (Session session = Session.open(options.existing(), Console::say)) {
      new RecordDelivery(session, options.existing()).fetch();
      RecordSummary summary = RecordSummary.of(session.ring());
      if (options.json()) {
        Console.json(summary);
      } else {
        summary.lines().forEach(Console::print);
      }
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "take",
      description = {
        "Import configuration records from files, or finish one.",
        "Use files when the coordinator cannot be reached.",
        "Exit codes: 0 done; 1 a file cannot be read; 6 a file is not the next record. With"
            + " --promised, those of any change."
      },
      mixinStandardHelpOptions = true)
  int take(
      @Mixin RingOptions options,
      @Mixin ChangeOptions admin,
      @Option(
              names = "--promised",
              description =
                  "Finish the record that devices have signed in part. Approvers are asked again,"
                      + " and expired cards count.")
          boolean promised,
      @Parameters(
              paramLabel = "FILE",
              arity = "0..*",
              description = "The record files, oldest first.")
          @Nullable List<Path> files)
      throws IOException, InterruptedException {
    if (promised != (files == null)) {
      throw new CommandFailure(ExitCode.LOCAL, "give either record files or --promised");
    }
    if (files == null) {
      return admin.run(options, RingUpdater::finishPromised);
    }
    try (Session session = Session.open(options.existing(), Console::say)) {
      RecordDelivery delivery = new RecordDelivery(session, options.existing());
      for (Path file : files) {
        delivery.accept(TextFile.line(file, Jws.MAX_CHARS));
      }
      Console.say(
          "record %d of ring %s".formatted(session.ring().sequence(), session.ring().name()));
    }
    return ExitCode.DONE.code();
  }
}
