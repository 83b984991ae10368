namespace Netcd.Extensions.Configuration;

/// <summary>The options that the provider has for both APIs.</summary>
internal interface IProviderOptions
{
    bool Optional { get; }

    bool ReloadOnChange { get; }

    TimeSpan LoadTimeout { get; }

    ValueFormat Format { get; }

    string? LastGoodFile { get; }

    Action<Exception>? OnError { get; }
}
