using Netcd.Client.V3;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The Lease by which the controller managers of one API server elect their leader. A leader that loses it exits.</summary>
internal sealed class ManagerLease(Registry registry, TimeProvider clock)
{
    public static readonly ObjectKey Key = new("leases", "kube-system", "kube-controller-manager");

    private const string Spec = "spec";
    private const string Holder = "holderIdentity";
    private const string DurationSeconds = "leaseDurationSeconds";
    private const string RenewTime = "renewTime";

    /// <summary>Twice the longest time for which a kubelet delays a restart. An older Lease is left from a time with elections.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(10);

    private readonly string _identity = $"netcdctl-undo_{Guid.NewGuid()}";

    public Registry Registry => registry;

    /// <summary>A leader that cannot renew the Lease exits within this time, and no other takes it earlier.</summary>
    public TimeSpan Duration { get; private set; }

    /// <summary>Whether somebody held it when it was taken.</summary>
    public bool HadHolder { get; private set; }

    /// <summary>Returns whether the managers use it. It is unreadable if it is encrypted, or if the user lacks the permission.</summary>
    public async Task<bool> IsInUseAsync()
    {
        try
        {
            var spec = (await registry.GetAsync(Key))?.Spec;
            Duration = TimeSpan.FromSeconds(Math.Clamp(spec?[DurationSeconds]?.Number ?? 0, 0, (long)AgeMax.TotalSeconds));
            return Duration > TimeSpan.Zero && clock.GetUtcNow() - spec?[RenewTime]?.Time < AgeMax;
        }
        catch (NetcdV3Exception denied) when (denied.Message == V3Errors.PermissionDenied)
        {
            return false;
        }
    }

    /// <summary>Returns false if it is gone, or the user may not write it.</summary>
    public async Task<bool> TakeAsync()
    {
        try
        {
            return await SetHolderAsync(_identity, holder =>
            {
                HadHolder = holder == _identity ? HadHolder : holder != "";
                return true;
            });
        }
        catch (NetcdV3Exception denied) when (denied.Message == V3Errors.PermissionDenied)
        {
            return false;
        }
    }

    /// <summary>Does nothing if a manager has got it meanwhile, since that one has only just started its controllers.</summary>
    public Task RenewAsync() => SetHolderAsync(_identity, holder => holder == _identity);

    /// <summary>Lets the next manager lead at once.</summary>
    public Task ReleaseAsync() => SetHolderAsync(holder: "", holder => holder == _identity);

    private async Task<bool> SetHolderAsync(string holder, Func<string, bool> mayReplace)
    {
        while (await registry.GetAsync(Key) is { Spec: { } spec } present && mayReplace(spec[Holder]?.Text ?? ""))
        {
            var changed = present.With(present.Root.With(Spec, spec.WithText(Holder, holder).WithTime(RenewTime, clock.GetUtcNow())));
            var unchanged = Registry.HasRevision(present.Pair.Key, present.Pair.ModRevision);
            if ((await registry.Client.Keys.TxnAsync(new() { Compare = { unchanged }, Success = { Registry.Put(changed) } })).Succeeded)
            {
                return true;
            }
        }

        return false;
    }
}
