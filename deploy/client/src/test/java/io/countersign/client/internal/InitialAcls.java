package io.countersign.client.internal;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.jimfs.AttributeProvider;
import com.google.common.jimfs.File;
import com.google.common.jimfs.FileLookup;
import java.io.IOException;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Objects;

/** An ACL view for Jimfs that accepts a list at a file's creation, as Windows does. */
final class InitialAcls extends AttributeProvider {
  private static final String ACL = "acl";

  @Override
  public String name() {
    return ACL;
  }

  @Override
  public ImmutableSet<String> inherits() {
    return ImmutableSet.of("owner");
  }

  @Override
  public ImmutableSet<String> fixedAttributes() {
    return ImmutableSet.of(ACL);
  }

  @Override
  public Class<AclFileAttributeView> viewType() {
    return AclFileAttributeView.class;
  }

  @Override
  public List<AclEntry> get(File file, String attribute) {
    return file.getAttribute(ACL, ACL) instanceof List<?> entries
        ? entries.stream().map(AclEntry.class::cast).toList()
        : List.of();
  }

  @Override
  public void set(File file, String view, String attribute, Object value, boolean create) {
    file.setAttribute(ACL, ACL, value);
  }

  @Override
  public AclFileAttributeView view(
      FileLookup file, ImmutableMap<String, FileAttributeView> inherited) {
    var owner = (FileOwnerAttributeView) Objects.requireNonNull(inherited.get("owner"));
    return new AclFileAttributeView() {
      @Override
      public String name() {
        return ACL;
      }

      @Override
      public List<AclEntry> getAcl() throws IOException {
        return get(file.lookup(), ACL);
      }

      @Override
      public void setAcl(List<AclEntry> entries) throws IOException {
        file.lookup().setAttribute(ACL, ACL, entries);
      }

      @Override
      public UserPrincipal getOwner() throws IOException {
        return owner.getOwner();
      }

      @Override
      public void setOwner(UserPrincipal user) throws IOException {
        owner.setOwner(user);
      }
    };
  }
}
