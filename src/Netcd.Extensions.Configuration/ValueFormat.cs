namespace Netcd.Extensions.Configuration;

/// <summary>The format of the keys' values.</summary>
public enum ValueFormat
{
    /// <summary>Text: each key is one setting.</summary>
    Text,

    /// <summary>JSON: an object or an array is a section of settings, as in <c>appsettings.json</c>.</summary>
    Json,
}
