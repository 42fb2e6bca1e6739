package io.countersign.protocol.internal.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The lock files and sockets of a thread and of the threads that it starts. Closing the scope does
 * for a node in a shared process what the operating system does when a process exits.
 */
public final class ChannelScope implements Closeable {
  private static final ThreadLocal<ChannelScope> CURRENT = new InheritableThreadLocal<>();

  private final Queue<Channel> channels = new ConcurrentLinkedQueue<>();

  private ChannelScope() {}

  /** Opens a scope for the calling thread, which must also close it. */
  public static ChannelScope open() {
    ChannelScope scope = new ChannelScope();
    CURRENT.set(scope);
    return scope;
  }

  /** Adds a channel to the calling thread's scope, if it has one. */
  public static void register(Channel channel) {
    ChannelScope scope = CURRENT.get();
    if (scope != null) {
      scope.channels.add(channel);
    }
  }

  @Override
  public void close() throws IOException {
    CURRENT.remove();
    for (Channel channel : channels) {
      channel.close();
    }
  }
}
