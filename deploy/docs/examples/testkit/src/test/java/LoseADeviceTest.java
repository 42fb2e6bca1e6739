import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.testkit.RingTestKit;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoseADeviceTest {
  @Test
  void signsAlthoughASignerIsLost(@TempDir Path dir) throws Exception {
    var kit = ActorTestKit.create(ConfigFactory.parseMap(RingTestKit.settings(dir)));
    try {
      var ring = RingTestKit.start(dir, 2, 3);
      // Stop the first device that is asked to use its share. The other two finish.
      var lost = ring.at(RingTestKit.Step.SIGN, ring::stop);
      String id = ring.submit("Release 1.0".getBytes(UTF_8), "parallel");
      assertTrue(ring.await(id, Duration.ofMinutes(1)).signature().isPresent());

      ring.bringBack(lost.get());
      ring.cut("device-3");
      ring.submit("Release 1.1".getBytes(UTF_8), "serial");
      ring.judge(Duration.ofMinutes(1));
    } finally {
      kit.shutdownTestKit();
    }
  }
}
