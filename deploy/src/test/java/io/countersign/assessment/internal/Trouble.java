package io.countersign.assessment.internal;

import io.countersign.assessment.internal.SiteModel.Node;
import io.countersign.assessment.internal.SiteModel.Store;
import io.countersign.assessment.internal.SiteModel.Token;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The troubles of a {@link SiteModel}, in the order in which they strike. */
public enum Trouble {
  NO_BACKUPS,
  /** The store takes no file from before a refresh, until its owner is told to make room. */
  STORE_FULL,
  /** The store is away from before a refresh, and nobody can hasten its return. */
  STORE_UNREACHABLE,
  LEAVER,
  PAUSE,
  /** A device was restored, and no record lists that yet. */
  RESTORE,
  TOKEN_OF_FRA,
  TOKEN_OF_AMS,
  /** The token was wiped, and has its old label and a new PIN. */
  PIN_OF_AMS,
  /** The device has restarted, so its shares are not in memory either. */
  TOKEN_OF_STOPPED_PAR,
  DIRECTORY_OF_AMS,
  HOST_OF_PAR,
  HOST_OF_COORDINATOR,
  // The rest need three coordinators.
  HOST_OF_AMS,
  /** No record lists that restore yet. */
  RESTORE_OF_COORDINATOR_OF_AMS,
  STOPPED_COORDINATOR_OF_AMS,
  DIRECTORY_OF_COORDINATOR_OF_AMS,
  JOURNAL_OF_FRA,
  JOURNAL_OF_PAR,
  FIREWALL_OF_PAR,
  CLOCK_OF_AMS,
  DATABASE_OF_PAR;

  private static final String AMS = "ams-coordinator";
  private static final String PAR = "par-coordinator";

  boolean needsGroup() {
    return compareTo(HOST_OF_COORDINATOR) > 0;
  }

  /** Returns a ring with tokens and renewing backups, after these troubles. */
  public static SiteModel strike(
      SiteRecords records, boolean locked, boolean group, List<Trouble> troubles) {
    SiteModel model = new SiteModel(records, locked);
    if (group) {
      model.ring = records.withCoordinators(model.ring);
    }
    SiteCommands commands = new SiteCommands(model);
    if (!troubles.contains(NO_BACKUPS)) {
      commands.run("", "backup --all --renew --custodians ada,bo,cy --need 2");
      SiteRecords.SITES.forEach(site -> commands.run(site, "backup seal --follow --via COMMAND"));
    }
    troubles.forEach(one -> one.strike(model, commands));
    return model;
  }

  /** Returns false for troubles that exclude each other. */
  static boolean fit(List<Trouble> troubles) {
    return Stream.of(NO_BACKUPS, STORE_FULL, STORE_UNREACHABLE).filter(troubles::contains).count()
            < 2
        && !troubles.containsAll(List.of(TOKEN_OF_AMS, PIN_OF_AMS))
        && !troubles.containsAll(List.of(NO_BACKUPS, RESTORE))
        && !troubles.containsAll(List.of(NO_BACKUPS, RESTORE_OF_COORDINATOR_OF_AMS))
        && !troubles.containsAll(List.of(HOST_OF_AMS, RESTORE_OF_COORDINATOR_OF_AMS));
  }

  private void strike(SiteModel model, SiteCommands commands) {
    switch (this) {
      case NO_BACKUPS -> {}
      case STORE_FULL, STORE_UNREACHABLE -> {
        model.store = this == STORE_FULL ? Store.FULL : Store.UNREACHABLE;
        commands.run("", "key refresh --all --card CARD");
      }
      case LEAVER -> commands.run("", "member revoke cy");
      case PAUSE -> model.paused = true;
      case RESTORE -> {
        wipe(model.node("par"));
        commands.run("par", "backup restore FILE --card CARD --token URI --token-pin-file PINFILE");
      }
      case TOKEN_OF_FRA -> model.node("fra").token = Token.LOST;
      case TOKEN_OF_AMS -> model.node("ams").token = Token.LOST;
      case PIN_OF_AMS -> {
        model.node("ams").token = Token.LOST;
        model.node("ams").problem = TokenProblem.WRONG_PIN;
      }
      case TOKEN_OF_STOPPED_PAR -> {
        model.node("par").token = Token.LOST;
        model.node("par").runs = false;
      }
      case DIRECTORY_OF_AMS -> wipe(model.node("ams"));
      case HOST_OF_PAR -> wipeHost(model, "par");
      case HOST_OF_COORDINATOR -> wipeHost(model, "fra");
      case HOST_OF_AMS -> wipeHost(model, "ams");
      case RESTORE_OF_COORDINATOR_OF_AMS -> {
        wipe(model.node(AMS));
        commands.run(AMS, "backup restore FILE --card CARD");
      }
      case STOPPED_COORDINATOR_OF_AMS -> model.node(AMS).runs = false;
      case DIRECTORY_OF_COORDINATOR_OF_AMS -> wipe(model.node(AMS));
      case JOURNAL_OF_FRA -> model.node(TestRing.COORDINATOR).votes = false;
      case JOURNAL_OF_PAR -> model.node(PAR).votes = false;
      case FIREWALL_OF_PAR -> model.node(PAR).fault = GroupModel.Fault.FIREWALL;
      case CLOCK_OF_AMS -> model.node(AMS).fault = GroupModel.Fault.CLOCK;
      case DATABASE_OF_PAR -> model.node(PAR).fault = GroupModel.Fault.DATABASE;
    }
  }

  private static void wipe(Node node) {
    node.runs = false;
    node.hasFiles = false;
    node.votes = false;
    node.ticket = Optional.empty();
  }

  private static void wipeHost(SiteModel model, String site) {
    model.renewingHosts.remove(model.node(site).host);
    for (Node node : model.neighbours(site)) {
      wipe(node);
      node.onHost = Optional.empty();
    }
  }
}
