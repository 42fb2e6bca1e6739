package io.countersign.deploy.config;

import com.typesafe.config.Config;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.RingBefore;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a ring file, the hand-written HOCON description of a new ring, into a ceremony plan. The
 * format and its defaults are in {@code docs/setup/ceremony.md}.
 */
public final class RingFileReader {
  /**
   * The version that {@code ring init} writes. Every version makes a ring with the newest records.
   */
  public static final int LATEST_VERSION = 5;

  /** The version from which a file with sites links its requester to the first person. */
  private static final int LINKS_OPERATOR = 4;

  /** The version from which a device has a separate message server unless it says otherwise. */
  private static final int SPLIT_BY_DEFAULT = 3;

  private static final int WITH_SITES = 3;

  private static final Duration VALIDITY = Duration.ofDays(825);
  private static final Duration LONGEST = Duration.ofDays(20 * 366);
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration DISARM = Duration.ofSeconds(15);
  private static final String NEVER = "never";

  private final ProblemList problems = new ProblemList();
  private final AccessFields policy = new AccessFields(problems);
  private final List<Plan.Seat> seats = new ArrayList<>();
  private final List<Plan.Agent> agents = new ArrayList<>();
  private final List<String> devices = new ArrayList<>();
  private final Map<String, Path> published = new LinkedHashMap<>();

  private RingFileReader() {}

  /**
   * Reads the file into a ceremony plan.
   *
   * @param nonce 32 hexadecimal digits, fresh for each ceremony
   * @param issued the ceremony's start time
   * @throws ConfigException listing all problems of the file
   */
  public static Plan read(Path file, String nonce, Instant issued) {
    return new RingFileReader().plan(file, nonce, issued);
  }

  /**
   * Returns the {@code published} file of each imported key that names one, by the key's name. A
   * plan lacks them, because only the machine that has the ring file reads them.
   */
  public static Map<String, Path> published(Path file, Plan plan) {
    RingFileReader reader = new RingFileReader();
    var _ = reader.plan(file, plan.nonce(), Instant.ofEpochSecond(plan.issued()));
    return reader.published;
  }

  private void readPublished(HoconFields key) {
    if (key.has("published")) {
      published.put(key.text("name"), key.path("published"));
      if (!key.has("import")) {
        problems.add(
            "key %s: published names the public file of an imported key: add import, or remove it"
                .formatted(key.text("name")));
      }
    }
  }

  private Plan plan(Path file, String nonce, Instant issued) {
    String heading = "No ring can be created with " + file;
    Config config = com.typesafe.config.ConfigFactory.empty();
    if (problems.trusted("ring file", file)) {
      config = Hocon.parseUtf8(file, problems::add);
    }
    ConfigException.throwIfAny(heading, problems);
    HoconFields fields =
        new HoconFields(config, "", file.toAbsolutePath().resolveSibling(""), problems);
    int version = fields.number("version");
    if (version < 1 || version > LATEST_VERSION) {
      problems.add(
          "version " + version + " is not supported: this program reads 1 to " + LATEST_VERSION);
    }
    boolean hasSites = fields.has("sites");
    if (hasSites) {
      fields = sites(fields, version);
    }
    String ring = fields.text("ring");
    String lead = fields.text("lead");
    Duration validity = fields.duration("valid-for", VALIDITY, Duration.ofHours(1), LONGEST);
    boolean hasPolicy = version > 1;
    devices(fields, version);
    parties(fields, hasPolicy);
    List<HoconFields> keyList =
        hasSites ? SiteFields.keys(fields, devices.size()) : fields.objects("keys");
    if (hasPolicy) {
      agents.addAll(policy.approvers(fields, devices, List.copyOf(agents), hasSites));
      keyList.forEach(policy::key);
    } else {
      AccessFields.refuseIn(fields, keyList, problems);
    }
    PlanGuard guard = guard(fields);
    keyList.forEach(this::readPublished);
    KeyFields keyFields = new KeyFields(version, devices, problems);
    List<PlanKey> keys = keyList.stream().map(keyFields::read).toList();
    List<Plan.Manufacturer> makers =
        fields.has("manufacturers")
            ? fields.objects("manufacturers").stream().map(this::manufacturer).toList()
            : List.of();
    Optional<SetupBlock> setup = SetupBlock.read(fields, problems);
    fields.close();
    List<Plan.Agent> entitled = policy.limited(keyFields.entitled(agents, keys), keys);
    PlanAccess access =
        hasPolicy
            ? policy.access(entitled, keys, makers, hasSites && version >= LINKS_OPERATOR)
            : withoutRules(entitled, keys, makers);
    if (setup.isPresent()) {
      if (!hasSites) {
        problems.add("setup needs sites: list them, or remove the block");
      } else if (problems.isEmpty()) {
        setup.get().check(access.policy(), seats.stream().map(Plan.Seat::name).toList(), problems);
      }
      access = access.asRecommended();
    }
    long from = issued.getEpochSecond();
    long to = from + validity.toSeconds();
    if (problems.isEmpty()) {
      // Skipped after parse errors, whose placeholder values would cause spurious problems.
      Plan.problems(
              Plan.NEW_RING,
              ring,
              nonce,
              from,
              to,
              lead,
              seats,
              entitled,
              keys,
              guard,
              makers,
              RingBefore.NONE,
              access)
          .forEach(problems::add);
    }
    ConfigException.throwIfAny(heading, problems);
    Plan plan =
        new Plan(
            Plan.NEW_RING,
            ring,
            nonce,
            from,
            to,
            lead,
            seats,
            entitled,
            keys,
            guard,
            makers,
            RingBefore.NONE,
            access);
    plan.obstacles().forEach(problems::add);
    ConfigException.throwIfAny(heading, problems);
    return plan;
  }

  /**
   * Spells out what a file of version 1 means: its machines approve all that any requester asks.
   */
  private PlanAccess withoutRules(
      List<Plan.Agent> machines, List<PlanKey> keys, List<Plan.Manufacturer> makers) {
    return PlanAccess.of(
        TrialRules.policy(
                machines.stream().map(Plan.Agent::name).toList(),
                seats.stream()
                    .filter(seat -> seat.kind() == Role.REQUESTER)
                    .map(Plan.Seat::name)
                    .toList(),
                keys.stream().map(PlanKey::name).toList())
            .withManufacturers(makers.stream().map(AccessFields::manufacturer).toList()));
  }

  /** Adds the sites' nodes, and returns the file with the defaults that sites bring. */
  private HoconFields sites(HoconFields file, int version) {
    if (version < WITH_SITES) {
      problems.add("sites needs 'version = " + WITH_SITES + "' at the top of the file");
    }
    if (!file.has("people") && !file.has("agents")) {
      problems.add(
          "people is missing: list those who approve, as people = [ { name = NAME, enrolment ="
              + " NAME.enrol }, ... ]");
    }
    List<Site> sites = SiteFields.read(file, problems);
    for (Site site : sites) {
      seats.addAll(site.seats());
      devices.add(site.name());
    }
    return SiteFields.withDefaults(file, sites, version >= LINKS_OPERATOR);
  }

  /** Reads an approved manufacturer of devices or cards, with its certificate. */
  private Plan.Manufacturer manufacturer(HoconFields fields) {
    String name = fields.text("name");
    Path file = fields.path("certificate");
    List<String> makesDevices = fields.has("devices") ? fields.texts("devices") : List.of();
    List<String> makesCards = fields.has("cards") ? fields.texts("cards") : List.of();
    fields.close();
    String certificate = "";
    if (problems.trusted("certificate of manufacturer " + Name.printable(name), file)) {
      try {
        List<Octets> all = CertificateReader.read(file);
        if (all.size() > 1) {
          throw new IOException(
              file + " has " + all.size() + " certificates: give only the manufacturer's own");
        }
        certificate = all.get(0).hex();
      } catch (IOException e) {
        problems.add("manufacturer " + Name.printable(name) + ": " + Causes.of(e));
      }
    }
    return new Plan.Manufacturer(name, certificate, makesDevices, makesCards);
  }

  private void devices(HoconFields fields, int version) {
    Map<String, Boolean> split = new LinkedHashMap<>();
    boolean guarded = fields.has("heartbeat");
    for (HoconFields device : fields.objects("devices")) {
      boolean on =
          version >= SPLIT_BY_DEFAULT
              && device.oneOf("split", "on", List.of("on", "off")).equals("on");
      String name = seat(device, Role.DEVICE, guarded ? device.address("beats") : "");
      devices.add(name);
      split.put(name, on);
    }
    if (fields.has("message-servers")) {
      fields.objects("message-servers").forEach(one -> seat(one, Role.MESSAGE_SERVER, ""));
    }
    if (version >= SPLIT_BY_DEFAULT && version <= LATEST_VERSION) {
      split.forEach(this::checkServer);
    }
  }

  private void checkServer(String device, boolean split) {
    String server = device + Ring.MESSAGE_SERVER_SUFFIX;
    if (split
        != seats.stream()
            .anyMatch(seat ->
                seat.name().equals(server) && seat.role().equals(Role.MESSAGE_SERVER.label()))) {
      problems.add(
          split
              ? "device %s has a separate message server by default: give the address of %s in message-servers, or set split = off at the device"
                  .formatted(Name.printable(device), Name.printable(server))
              : "device %s has split = off, but message-servers lists %s: remove one of the two"
                  .formatted(Name.printable(device), Name.printable(server)));
    }
  }

  private void parties(HoconFields fields, boolean hasPolicy) {
    List<HoconFields> nodes =
        hasPolicy && !fields.has("agents") ? List.of() : fields.objects("agents");
    for (HoconFields node : nodes) {
      HoconFields cards = node.object("cards");
      String name = seat(node, Role.AGENTS, "");
      for (String device : cards.names()) {
        for (String person : cards.texts(device)) {
          agents.add(new Plan.Agent(person, device, name, List.of()));
        }
      }
      cards.close();
    }
    for (HoconFields coordinator : fields.objects("coordinators")) {
      seat(coordinator, Role.COORDINATOR, coordinator.address("api"));
    }
    for (String requester : hasPolicy ? policy.requesters(fields) : fields.texts("requesters")) {
      seats.add(new Plan.Seat(requester, Role.REQUESTER.label(), "", ""));
    }
  }

  private String seat(HoconFields fields, Role role, String door) {
    String name = fields.text("name");
    seats.add(new Plan.Seat(name, role.label(), fields.address("address"), door));
    fields.close();
    return name;
  }

  private PlanGuard guard(HoconFields fields) {
    if (!fields.has("heartbeat")) {
      return PlanGuard.NONE;
    }
    HoconFields heartbeat = fields.object("heartbeat");
    heartbeat.objects("sources").forEach(source -> seat(source, Role.HEARTBEAT, ""));
    int sources = (int) seats.stream().filter(seat -> seat.kind() == Role.HEARTBEAT).count();
    int need = heartbeat.has("need") ? heartbeat.number("need") : majority(sources);
    Duration period = heartbeat.duration("period", PERIOD, Duration.ofMillis(100), DISARM);
    Duration disarm = heartbeat.duration("disarm-after", DISARM, PERIOD, Duration.ofDays(1));
    Duration erase =
        heartbeat.text("erase-after", NEVER).equalsIgnoreCase(NEVER)
            ? HeartbeatPolicy.NEVER
            : heartbeat.duration(
                "erase-after", HeartbeatPolicy.NEVER, PERIOD, Duration.ofDays(366));
    int needSatellites = 0;
    List<String> operators = List.of();
    if (heartbeat.has("satellites")) {
      List<HoconFields> satellites = heartbeat.objects("satellites");
      satellites.forEach(satellite -> seat(satellite, Role.SATELLITE, ""));
      needSatellites =
          heartbeat.has("need-satellites")
              ? heartbeat.number("need-satellites")
              : majority(satellites.size());
      operators = heartbeat.texts("operators");
    }
    heartbeat.close();
    return new PlanGuard(
        need, needSatellites, operators, period.toMillis(), disarm.toMillis(), erase.toMillis());
  }

  private static int majority(int all) {
    return all / 2 + 1;
  }
}
