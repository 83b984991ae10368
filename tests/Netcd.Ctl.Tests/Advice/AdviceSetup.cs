namespace Netcd.Ctl.Tests.Advice;

/// <summary>How an operator has set a cluster up.</summary>
public enum AdviceSetup
{
    /// <summary>With flags, and a password for root.</summary>
    Flags,

    /// <summary>With the settings files of <c>cert</c>, and a password for root.</summary>
    SettingsFile,

    /// <summary>With those files, and a root that has only a certificate.</summary>
    CertificateRoot,
}
