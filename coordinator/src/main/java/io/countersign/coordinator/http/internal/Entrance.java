package io.countersign.coordinator.http.internal;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The stage between TCP and TLS. It takes off a {@link ProxyHeader}, and holds bytes back until the
 * connection has its turn. It reads a little ahead meanwhile, to notice a client that gives up:
 * otherwise a queue of abandoned connections would use up the turns of their retries.
 */
final class Entrance extends GraphStage<FlowShape<ByteString, ByteString>> {
  private static final int READ_AHEAD = 8192;

  /** The listener's side of one connection. */
  interface Gate {
    /** Is called once, before {@link #read}. */
    void identify(ProxyHeader header);

    /** Completes when this many bytes may pass. */
    CompletableFuture<Boolean> read(int bytes);
  }

  private final Inlet<ByteString> in = Inlet.create("Entrance.in");
  private final Outlet<ByteString> out = Outlet.create("Entrance.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final boolean fromProxy;
  private final Gate gate;

  Entrance(boolean fromProxy, Gate gate) {
    this.fromProxy = fromProxy;
    this.gate = gate;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private ByteString held = ByteString.emptyByteString();
    private boolean identified;
    private boolean waiting;

    Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              held = held.concat(grab(in)).compact();
              try {
                identify();
                proceed();
              } catch (IOException malformed) {
                completeStage();
              }
            }

            @Override
            public void onPull() {
              proceed();
            }
          });
    }

    private void identify() throws IOException {
      if (identified) {
        return;
      }
      Optional<ProxyHeader> header =
          fromProxy ? ProxyHeader.parse(held) : Optional.of(ProxyHeader.NONE);
      if (header.isPresent()) {
        identified = true;
        held = held.drop(header.get().length());
        gate.identify(header.get());
      }
    }

    private void proceed() {
      if (identified && !waiting && !held.isEmpty() && isAvailable(out)) {
        CompletableFuture<Boolean> turn = gate.read(held.size());
        if (turn.isDone()) {
          release();
        } else {
          waiting = true;
          AsyncCallback<Boolean> resume = createAsyncCallback(given -> release());
          var unused = turn.thenAccept(resume::invoke);
        }
      }
      if (isAvailable(out) && !hasBeenPulled(in) && held.size() < READ_AHEAD) {
        pull(in);
      }
    }

    private void release() {
      waiting = false;
      push(out, held);
      held = ByteString.emptyByteString();
    }
  }
}
