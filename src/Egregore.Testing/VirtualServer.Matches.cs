using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Sessions;

namespace Egregore.Testing;

// The rooms and the timer of matchmaking.
internal sealed partial class VirtualServer : IMatchmakerContext
{
    public Matchmaker Matchmaker => field ??= new Matchmaker(_test.Options.Server.Matchmaking, _test.Clock, this);

    public void After(int delayMs, Action action) => _test.Clock.After(delayMs, () =>
        {
            if (_test.Server == this)
                action();
        });

    public void ListVacancies(Action<IReadOnlyList<MatchVacancy>> done) =>
        After(0, () => done([.. Life.Rooms.Select(room => room.Seats?.Vacancy).OfType<MatchVacancy>()]));

    public void Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done) =>
        After(0, () =>
        {
            var name = room ?? NewName(RoomSetup.MatchPrefix);
            // A new journal cannot be opened on a full disk.
            if (_test.IsDiskFull)
                Refuse(RefusalCode.StorageUnavailable, "the disk is full");
            else if (room is null && !addresses.Any(address => Create(name, address) == RoomRefusal.None))
                Refuse(RefusalCode.Overloaded, RoomRefusals.Describe(RoomRefusal.TooMany));
            else if (Store.Find(name) is null || TryOpen(name) is not { } world)
                Refuse(RefusalCode.StorageUnavailable, RoomRefusals.Describe(RoomRefusal.Unavailable));
            else
                world.Parts.Orders.Execute(order, answer => After(0, () => done(name, answer)));

            void Refuse(RefusalCode code, string text) => done(name, new RoomAnswer { Code = (int)code, Text = text });
        });

    public string NewName(string prefix) => $"{prefix}{_test.Random.NextUInt64() >> 24:x10}";
}
