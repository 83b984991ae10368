using Microsoft.Extensions.Configuration;
using Netcd.Client.V3;

namespace Netcd.Extensions.Hosting.Connections;

/// <summary>Reads the options of a named connection from <c>ConnectionStrings:NAME</c> and the section <c>Netcd:NAME</c>.</summary>
internal static class ConnectionSettings
{
    private const string Section = "Netcd";

    public static NetcdV3ClientOptions Read(IConfiguration configuration, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name.Contains('=', StringComparison.Ordinal) || name.Contains("://", StringComparison.Ordinal))
        {
            // Do not show it: it may hold a password.
            throw new ArgumentException(
                "This method takes the name of a connection string; pass the string itself to builder.Services.AddNetcdV3Client "
                + "or builder.Configuration.AddNetcdV3.");
        }

        var section = configuration.GetSection($"{Section}:{name}");
        try
        {
            var settings = new NetcdV3ClientSettings { ConnectionString = configuration.GetConnectionString(name) };
            section.Bind(settings, static binder => binder.ErrorOnUnknownConfiguration = true);

            // The binder skips a single value for a list, but an environment variable is easier to set that way.
            var endpoints = section.GetSection(nameof(settings.Endpoints));
            if (endpoints.Value is { Length: > 0 } urls && !IsOverriddenByList(configuration, endpoints.Path))
            {
                settings.Endpoints.Clear();
                foreach (var url in urls.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                {
                    settings.Endpoints.Add(url);
                }
            }

            return settings.ToOptions();
        }
        catch (Exception failure) when (failure is FormatException or IOException or InvalidOperationException)
        {
            throw new InvalidOperationException($"ConnectionStrings:{name} and {section.Path} cannot be used. {failure.Message}", failure);
        }
    }

    /// <summary>Returns whether a later source than that of a setting's single value gives the setting as a list.</summary>
    private static bool IsOverriddenByList(IConfiguration configuration, string path) => configuration is IConfigurationRoot root
        && root.Providers.Reverse()
            .TakeWhile(provider => !provider.TryGet(path, out _))
            .Any(provider => provider.GetChildKeys([], path).Any());
}
