package io.countersign.admin.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AttendanceTest {
  @Test
  void keepsEachLaptopsLatestVisitAcrossARestart(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("attendance.json");
    Attendance attendance = new Attendance(file);
    attendance.note("ada-laptop", visit(100, 2));
    attendance.note("ada-laptop", visit(90, 2));
    attendance.note("bo-laptop", visit(500, 1));
    attendance.note("bo-laptop", visit(100, 2));
    attendance.save();

    assertThat(new Attendance(file).all().values()).containsOnly(visit(100, 2)).hasSize(2);
  }

  @Test
  void aDamagedFileStopsNoMeeting(@TempDir Path folder) throws IOException {
    assertThat(
            new Attendance(Files.writeString(folder.resolve("attendance.json"), "{\"v\":1,")).all())
        .isEmpty();
  }

  @Test
  void readsTheFileOfRelease080(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("attendance.json"),
            """
            {"v":1,"laptops":{"bo-laptop":{"time":100,"record":2,"cards":["ada","bo"]}}}\
            """);

    assertThat(new Attendance(file).all()).containsEntry("bo-laptop", visit(100, 2));
  }

  private static Attendance.Visit visit(long time, long record) {
    return new Attendance.Visit(time, record, List.of("ada", "bo"), "");
  }
}
