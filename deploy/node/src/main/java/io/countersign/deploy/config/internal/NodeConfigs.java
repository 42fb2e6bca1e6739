package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import java.util.Optional;

/**
 * Converts between the public {@link NodeConfig} and the internal {@link CommonConfig} and {@link
 * DeviceConfig}. A device cannot use {@code NodeConfig}, because that refers to the code of every
 * role, all of which an audit of the device would then have to cover.
 */
public final class NodeConfigs {
  private NodeConfigs() {}

  public static CommonConfig common(NodeConfig config) {
    return new CommonConfig(
        config.ring(),
        config.node(),
        config.role(),
        config.recordFile(),
        config.recordPin(),
        config.identity(),
        config.agreement(),
        config.tls(),
        config.log(),
        config.retention(),
        config.listen(),
        config.bind().listen(),
        config.isBehindMessageServer());
  }

  /** Converts the configuration of a node whose role is device. */
  public static DeviceConfig device(NodeConfig config) {
    NodeConfig.DevicePart device = (NodeConfig.DevicePart) config.part();
    return new DeviceConfig(
        common(config),
        device.shares(),
        device.passphrase(),
        device.engine(),
        device.lockOut(),
        device.guard());
  }

  public static NodeConfig of(DeviceConfig device) {
    NodeConfig.Part part =
        new NodeConfig.DevicePart(
            device.shares(),
            device.passphrase(),
            device.engine(),
            device.common().isBehindMessageServer(),
            device.lockOut(),
            device.guard());
    return of(device.common(), part, Optional.empty());
  }

  /**
   * @param api the local address of a coordinator's API
   */
  public static NodeConfig of(CommonConfig common, NodeConfig.Part part, Optional<Endpoint> api) {
    return new NodeConfig(
        common.ring(),
        common.node(),
        common.recordFile(),
        common.recordPin(),
        common.listen(),
        common.identity(),
        common.agreement(),
        common.tls(),
        common.log(),
        part,
        new NodeConfig.Bind(common.bind(), api),
        common.retention());
  }
}
