namespace Netcd.Server.V2.Auth;

/// <summary>The cluster did not apply a change to users or roles in time. The message is etcd's cause.</summary>
internal sealed class V2AuthNotReplicatedException(string cause) : IOException(cause);
