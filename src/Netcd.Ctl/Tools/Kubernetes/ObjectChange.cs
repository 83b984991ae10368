using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>What a change means for an object. In etcd, the start of a deletion that waits for a finalizer is a put.</summary>
/// <param name="Key">The object.</param>
/// <param name="Type"><c>CREATE</c>, <c>UPDATE</c>, <c>TERMINATE</c> or <c>DELETE</c>.</param>
internal sealed record ObjectChange(ObjectKey Key, string Type)
{
    public static ObjectChange Of(RegistryKeys keys, PastChange change)
    {
        var now = keys.Decode(change.Pair);
        return new(now.Key, change switch
        {
            { IsDeletion: true } => "DELETE",
            { Previous: null } => "CREATE",
            { Previous: { } old } when now.IsTerminating && !keys.Decode(old).IsTerminating => "TERMINATE",
            _ => "UPDATE",
        });
    }
}
