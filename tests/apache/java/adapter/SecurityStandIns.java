package adapter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;
import scala.Option;

/** Stand-ins for ACLs, SCRAM users and delegation tokens. They read the node's metadata log, and write by requests. */
public final class SecurityStandIns {
  public static Option<Plugin<Authorizer>> authorizer(Node node) {
    if (node.config().getString("authorizer.class.name").isEmpty()) {
      return Option.empty();
    }
    Authorizer authorizer = StandIn.of(ClusterMetadataAuthorizer.class)
        .answers("acls", call -> acls(node, call.getArgument(0)))
        .answers("createAcls", call -> create(node, call.getArgument(1)))
        .answers("deleteAcls", call -> delete(node, call.getArgument(1)))
        .does("aclMutatorOrException", call -> {
          if (!node.metadata().isActiveController()) {
            throw new NotControllerException("Node " + node.id() + " is not the active controller");
          }
        })
        .build();
    return Option.apply(Plugin.wrapInstance(authorizer, null, "authorizer.class.name"));
  }

  public static CredentialProvider credentials(Node node) {
    var provider = new CredentialProvider(ScramMechanism.mechanismNames(), tokens(node));
    node.metadata().image().scram().mechanisms().forEach((mechanism, users) ->
        users.forEach((user, data) -> provider.updateCredential(mechanism, user, data.toCredential())));
    return provider;
  }

  public static DelegationTokenCache tokens(Node node) {
    var cache = new DelegationTokenCache(ScramMechanism.mechanismNames());
    node.metadata().image().delegationTokens().tokens()
        .forEach((id, token) -> cache.addToken(id, token.tokenInformation()));
    return cache;
  }

  private static List<AclBinding> acls(Node node, AclBindingFilter filter) {
    return node.metadata().image().acls().acls().values().stream()
        .map(StandardAcl::toBinding)
        .filter(filter::matches)
        .toList();
  }

  private static List<?> create(Node node, List<AclBinding> acls) {
    if (acls.isEmpty()) {
      return List.of();
    }
    var data = new CreateAclsRequestData().setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList());
    var response = (CreateAclsResponse) toAnyBroker(node, new CreateAclsRequest.Builder(data).build());
    return response.results().stream()
        .map(result -> completedFuture(result.errorCode() == Errors.NONE.code()
            ? AclCreateResult.SUCCESS
            : new AclCreateResult(Errors.forCode(result.errorCode()).exception(result.errorMessage()))))
        .toList();
  }

  private static List<?> delete(Node node, List<AclBindingFilter> filters) {
    if (filters.isEmpty()) {
      return List.of();
    }
    var data = new DeleteAclsRequestData()
        .setFilters(filters.stream().map(DeleteAclsRequest::deleteAclsFilter).toList());
    var response = (DeleteAclsResponse) toAnyBroker(node, new DeleteAclsRequest.Builder(data).build());
    return response.filterResults().stream().map(result -> completedFuture(deleted(result))).toList();
  }

  private static AclDeleteResult deleted(DeleteAclsFilterResult result) {
    if (result.errorCode() != Errors.NONE.code()) {
      return new AclDeleteResult(Errors.forCode(result.errorCode()).exception(result.errorMessage()));
    }
    return new AclDeleteResult(result.matchingAcls().stream()
        .map(acl -> new AclBindingDeleteResult(DeleteAclsResponse.aclBinding(acl)))
        .toList());
  }

  private static AbstractResponse toAnyBroker(Node node, AbstractRequest request) {
    return Requests.toBroker(node.cluster().running(Node.Role.BROKER).get(0), request);
  }
}
