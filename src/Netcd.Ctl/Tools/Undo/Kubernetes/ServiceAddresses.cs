using System.Numerics;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Kubernetes.Nodes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Keeps the cluster IPs and node ports of services that come back from being given out twice.</summary>
/// <remarks>
/// The API server repairs its bitmaps only every three minutes, so this sets the bits as another API server would. From Kubernetes 1.33 on,
/// cluster IPs are IPAddress objects instead, which the API server creates as soon as it sees the service.
/// </remarks>
internal sealed class ServiceAddresses(Registry registry)
{
    private const string IpAddresses = "ipaddresses";

    private readonly List<RangeAllocation> _bitmaps = [];

    public static IEnumerable<ObjectNode> BalancerAddressesOf(StoredObject service) =>
        service.Status?["loadBalancer"]?.Items("ingress").SelectMany(static ingress => ingress.Stored("ip")) ?? [];

    public async Task CheckAsync(IEnumerable<PlannedObject> objects, bool allowsConflicts)
    {
        if (ServicesOf(objects) is not [_, ..] services)
        {
            return;
        }

        // The API server allocates before it stores a service, so the services are read last.
        var allocated = await registry.ListAsync(IpAddresses, space: "").Select(static address => address.Key.Name).ToHashSetAsync();
        string[] names = allocated.Count > 0 ? ["servicenodeports"] : ["servicenodeports", "serviceips", "secondaryserviceips"];
        await foreach (var stored in registry.GetAsync(names.Select(static name => new ObjectKey("ranges", "", name))))
        {
            _bitmaps.Add(new RangeAllocation(stored));
        }

        var (holders, isComplete) = await ReadHoldersAsync();
        foreach (var service in services)
        {
            foreach (var value in ValuesOf(service.Wanted).Where(value => !holders.Contains(Describe(value))))
            {
                if (allocated.Count > 0 && !IsPort(value))
                {
                    service.FreeAddresses.AddRange(allocated.Contains(value) ? [] : [new(IpAddresses, "", value)]);
                }
                else if (_bitmaps.TrueForAll(bitmap => bitmap.BitOf(value).IsZero))
                {
                    service.Warn($"its {Describe(value)} is in no known range of the API server, so another service could get it");
                }
            }

            if (service.Wanted.Spec?["type"]?.Text == "LoadBalancer")
            {
                service.Warn("its load balancer is made anew, and may get another address");
            }

            if (FindConflict(service, holders) is var conflict && (conflict is not null || !isComplete))
            {
                service.Conflict(conflict ?? "other services are encrypted at rest, and may have its addresses", allowsConflicts);
            }
        }
    }

    /// <summary>Sets the bits of the services that will be created. The API server frees a bit that no service takes.</summary>
    /// <exception cref="CommandException">One was given out since <see cref="CheckAsync"/>.</exception>
    public async Task ReserveAsync(IEnumerable<PlannedObject> objects)
    {
        var values = ServicesOf(objects).SelectMany(static service => ValuesOf(service.Wanted)).ToList();
        foreach (var first in _bitmaps)
        {
            var needed = values.Aggregate(BigInteger.Zero, (bits, value) => bits | first.BitOf(value)) & ~first.Bits;
            for (var bitmap = first; !needed.IsZero && !await TrySetAsync(bitmap, needed);)
            {
                bitmap = await registry.GetAsync(first.Stored.Key) is { } stored && new RangeAllocation(stored) is var next
                    && next.Range == first.Range && (next.Bits & needed).IsZero
                    ? next
                    : throw CommandException.Error(
                        ExitCode.ServerError,
                        "an address or node port of the namespace was given out just now. Repeat the command to see which.");
            }
        }
    }

    /// <summary>Warns of a service that the API server was creating during the checks.</summary>
    public async Task RecheckAsync(IEnumerable<PlannedObject> objects)
    {
        if (ServicesOf(objects) is not [_, ..] services)
        {
            return;
        }

        var (holders, _) = await ReadHoldersAsync();
        foreach (var service in services)
        {
            if (FindConflict(service, holders) is { } conflict && !service.Note.Contains(conflict, StringComparison.Ordinal))
            {
                service.Warn(conflict);
            }
        }
    }

    private static List<PlannedObject> ServicesOf(IEnumerable<PlannedObject> objects) =>
        [.. objects.Where(static one => one is { State: UndoState.Create, Key.Resource: ObjectKey.Services })];

    private static IEnumerable<string> ValuesOf(StoredObject service) => service.Spec is not { } spec ? [] : Enumerable.Union(
        spec.Items("clusterIPs").Concat(spec.Stored("clusterIP")).Select(static address => address.Text),
        spec.Items("ports").SelectMany(static port => port.Stored("nodePort"))
            .Concat(spec.Stored("healthCheckNodePort")).Select(static port => $"{port.Number}")).Except(["", "None", "0"]);

    /// <summary>Describes all that no other service may have. Services may share an external IP, on different ports.</summary>
    private static IEnumerable<string> ClaimsOf(StoredObject service) => service.Spec is not { } spec ? [] : Enumerable.Union(
        ValuesOf(service).Select(Describe),
        from address in spec.Items("externalIPs").Concat(spec.Stored("loadBalancerIP")).Concat(BalancerAddressesOf(service))
        where address.Text != ""
        from port in spec.Items("ports")
        select $"external IP {address.Text} with port {port["port"]?.Number}/{port["protocol"]?.Text}");

    private static bool IsPort(string value) => value.All(char.IsAsciiDigit);

    private static string Describe(string value) => $"{(IsPort(value) ? "node port" : "cluster IP")} {value}";

    private static string? FindConflict(PlannedObject service, ILookup<string, ObjectKey> holders) => string.Join(
        "; ",
        from value in ClaimsOf(service.Wanted)
        from holder in holders[value]
        where holder != service.Key
        select $"service {holder.Namespace}/{holder.Name} now has its {value}") is { Length: > 0 } text ? text : null;

    private async Task<(ILookup<string, ObjectKey> Holders, bool IsComplete)> ReadHoldersAsync()
    {
        var held = new List<(string Value, ObjectKey Holder)>();
        var isComplete = true;
        await foreach (var service in registry.ListAsync(ObjectKey.Services, space: ""))
        {
            held.AddRange(ClaimsOf(service).Select(value => (value, service.Key)));
            isComplete &= service.IsReadable;
        }

        return (held.ToLookup(static one => one.Value, static one => one.Holder), isComplete);
    }

    private async Task<bool> TrySetAsync(RangeAllocation bitmap, BigInteger bits) => (await registry.Client.Keys.TxnAsync(new()
    {
        Compare = { Registry.HasRevision(bitmap.Stored.Pair.Key, bitmap.Stored.Pair.ModRevision) },
        Success = { Registry.Put(bitmap.With(bits)) },
    })).Succeeded;
}
