package io.countersign.admin.internal.changes.join;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.MailedFile;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The public file that brings a ring's records to a machine which cannot fetch them. The admin key
 * signs the records. The addresses are unsigned hints: whoever answers there must still hold a key
 * that the records list.
 *
 * @param v version, 1
 * @param records all configuration records, from number 0
 * @param apis API addresses by coordinator
 * @param guards heartbeat addresses by device, as far as the writer knew them
 */
public record Welcome(
    int v,
    String type,
    List<String> records,
    Map<String, String> apis,
    Map<String, String> guards) {
  private static final int VERSION = 1;
  public static final String TYPE = "countersign-welcome";
  private static final int MAX_CHARS = EvidenceFile.MAX_OCTETS;
  private static final int START_BYTES = 4096;

  /** Collects what a requester and the nodes on its machine know. */
  public static Welcome of(Session session, RingFolder folder) throws IOException {
    Ring ring = session.ring();
    List<String> records = new ArrayList<>();
    for (long number = 0; number <= ring.sequence(); number++) {
      records.add(session.keys().records().text(number).orElseThrow());
    }
    Map<String, String> apis = new LinkedHashMap<>();
    session.config().coordinators().forEach(one -> apis.put(one.name(), one.api().toString()));
    return new Welcome(VERSION, TYPE, records, apis, guardsAt(folder, session.listener()));
  }

  /** Returns a copy with the later records and the addresses that this machine's nodes have. */
  public Welcome continuedBy(RingFolder folder) throws IOException {
    List<String> all = new ArrayList<>(records);
    Octets genesis = ring().genesis();
    for (NodeConfig node : RingHome.nodes(folder, Listener.SILENT)) {
      RecordFiles files = new RecordFiles(node.recordFile());
      while (node.recordPin().equals(genesis) && Files.exists(files.file(all.size()))) {
        all.add(files.text(all.size()).orElseThrow());
      }
    }
    return new Welcome(v, type, all, apis, guardsAt(folder, Listener.SILENT)).withGuards(guards);
  }

  private static Map<String, String> guardsAt(RingFolder folder, Listener listener)
      throws IOException {
    Map<String, String> guards = new TreeMap<>();
    for (NodeConfig node : RingHome.nodes(folder, listener)) {
      if (node.part() instanceof NodeConfig.HeartbeatPart source) {
        source
            .targets()
            .forEach(target -> guards.put(target.device(), target.address().toString()));
      } else if (node.part() instanceof NodeConfig.DevicePart device) {
        device
            .guard()
            .ifPresent(guard ->
                guards.putIfAbsent(
                    node.node(), node.listen().host() + ":" + guard.listen().port()));
      } else if (node.part() instanceof NodeConfig.ServicePart service) {
        service
            .guard()
            .ifPresent(
                at -> guards.putIfAbsent(node.node(), node.listen().host() + ":" + at.port()));
      }
    }
    new ServiceGuards(folder).read().forEach(guards::putIfAbsent);
    return guards;
  }

  /** Returns a copy with further or other API addresses. */
  public Welcome withApis(Map<String, String> more) {
    Map<String, String> all = new LinkedHashMap<>(apis);
    all.putAll(more);
    return new Welcome(v, type, records, all, guards);
  }

  /** Returns a copy with further or other heartbeat addresses. */
  public Welcome withGuards(Map<String, String> more) {
    Map<String, String> all = new TreeMap<>(guards);
    all.putAll(more);
    return new Welcome(v, type, records, apis, all);
  }

  /** Returns as much of a file as shows its type. */
  public static Octets start(Path file) throws IOException {
    return Octets.of(TextFile.bytes(file, START_BYTES));
  }

  public Octets encoded() {
    return Octets.of(Json.write(this));
  }

  /**
   * Parses a file without verifying its records.
   *
   * @throws AdminException if it is not a welcome file
   */
  public static Welcome read(Path file) throws IOException {
    try {
      byte[] json = MailedFile.compact(file, MAX_CHARS).getBytes(StandardCharsets.UTF_8);
      Json.version("welcome", json, VERSION);
      Welcome read = Json.read("welcome", json, Welcome.class);
      if (read.v() != VERSION || !read.type().equals(TYPE) || read.records().isEmpty()) {
        throw new EvidenceException("welcome", "it has another type, or no records");
      }
      Stream.concat(read.apis().values().stream(), read.guards().values().stream())
          .forEach(JoinRequest::endpoint);
      return read;
    } catch (EvidenceException | IllegalArgumentException e) {
      throw new AdminException(
          Reason.INTEGRITY,
          file
              + " is not an intact welcome file ("
              + e.getMessage()
              + "): get one from 'countersign node welcome'");
    }
  }

  /**
   * Verifies that each record follows from the one before. The caller must compare {@link
   * Ring#genesis} with a fingerprint that it trusts.
   */
  public Ring ring() {
    String first = records.get(0);
    Ring ring =
        Ring.pinned(first, Jws.parse(first, RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256());
    records.stream().skip(1).forEach(record -> ring.take(ring.next(record)));
    return ring;
  }

  /** Stores the records that a party lacks, and returns true if there were any. */
  public boolean copyTo(Path recordFile) throws IOException {
    RecordFiles files = new RecordFiles(recordFile);
    boolean lacked = files.text(records.size() - 1L).isEmpty();
    for (int number = 1; number < records.size(); number++) {
      files.keep(number, records.get(number));
    }
    return lacked;
  }

  /** Returns true if these are the first bytes of a welcome file. */
  public static boolean begins(Octets start) {
    return new String(start.toByteArray(), StandardCharsets.US_ASCII).contains("\"" + TYPE + "\"");
  }
}
