using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Client.V3;

namespace Netcd.Extensions.Hosting;

/// <summary>A client's section without the times and switches that are empty, which the binder of .NET 8 would refuse.</summary>
/// <remarks>An empty text stays, because it overrides the connection string.</remarks>
internal sealed class GivenSettings(IConfigurationSection section) : IConfiguration
{
    private static readonly HashSet<string> TimesAndSwitches = new(
        from property in typeof(NetcdV3ClientSettings).GetProperties() where property.PropertyType.IsValueType select property.Name,
        StringComparer.OrdinalIgnoreCase);

    public string? this[string key]
    {
        get => IsEmpty(key) ? null : section[key];
        set => section[key] = value;
    }

    public IConfigurationSection GetSection(string key) => section.GetSection(key);

    public IEnumerable<IConfigurationSection> GetChildren() => section.GetChildren();

    public IChangeToken GetReloadToken() => section.GetReloadToken();

    private bool IsEmpty(string key) => section[key] is "" && TimesAndSwitches.Contains(key);
}
