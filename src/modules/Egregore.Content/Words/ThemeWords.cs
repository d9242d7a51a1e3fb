namespace Egregore.Content.Words;

/// <summary>What each theme has of its own, in the form of a <see cref="Lexicon"/>.</summary>
internal static class ThemeWords
{
    public const string Forest = """
        town: {town front}{town back}
        town front: Alder, Fern, Rowan, Thorn, Ash, Elm, Birch, Hazel, Otter, Raven, Fallow, Bramble
        town back: brook, holt, stead, mere, wick, ford, hollow, ley
        place front: Hollow, Crooked, Whispering, Drowned, Silent, Antlered, Twisted, Sunless, Leaning, Old
        place back: Oak, Glade, Mill, Spring, Shrine, Grove, Bridge, Thicket, Hunting Lodge, Standing Stone
        surname front: Thorn, Ash, Green, Fern, Hart, Wren, Briar, Under, Alder, Hazel
        surname back: wood, ley, bough, shaw, field, garth, ling, croft
        foe: poachers, goblins, outlaws, timber thieves, highwaymen, charcoal thieves
        beast: white boar, silver-eyed wolf, moss bear, black stag, bog serpent, giant horned owl
        disaster: the great fire, the spring flood, the winter of wolves, the blight, the night of the fallen trees
        work: burning charcoal, felling timber, keeping bees, trapping hares, weaving baskets, gathering mushrooms
        goods: honey, charcoal, furs, beeswax, dried mushrooms, yew staves, pine resin
        herb: moonwort, fool's fern, grey lungwort, owl's foot, king's moss, blue sorrel
        stuff: heartwood, stag horn, river iron, black yew, old bronze, bog oak
        land: the forest, the deep wood, the old wood, the wood beyond the river
        omen: the birds fall silent, the fog comes up, the leaves turn in a single night, the owls call by day
        origin:
            {Name} is the youngest of nine from {town}, and can sleep through anything except silence.
            {Name}'s father felled trees near {town}, and {his} mother planted them again; supper was loud.
            {Name} learned to climb before {he} learned to walk, which still shows in {his} walk.
            {Name} grew up at {place}, with a grandfather who greeted every tree by name.
            {Name} grew up in {town}, where people live by {work} and are home before dark.
            {Name} was found as a child under the roots of an oak, and {town} raised {him}.
            {Name} comes from {town}, a village so deep in the wood that the tax collector never found it.
            {Name}'s family kept the inn at {town}, the last one before the road ends among the trees.
            {Name} spent {his} childhood in a hut near {place}, with more foxes than neighbours.
        trial:
            Cross the gorge on the trunk that the last storm left there.
            Leave something shiny for the magpies, and take the path that they guard.
            Keep to the stones, since the moss here does not carry you.
            Outwait the {foe} under a bush that is full of ants.
            Cross the flooded ford below {place3}.
            Get past the {foe} who camp beside the path.
            Find the way out of the fog between the pines.
            Climb the fallen giant that blocks the ravine.
            Wade through the black bog without waking what sleeps there.
            Spend a night in the treetops while {foe} search the ground below.
            Follow the deer tracks to the far side of the marsh.
        secret:
            the foxes of {town} hold a market, and take human money
            anybody who carves a name into a tree at {place} forgets that name
            a girl has walked out of {place} every tenth year, always the same girl
            there is a light at {place} on nights without a moon
            the oldest oak near {town} has a door in it, and somebody oils the hinges
            {foe} will not go near {place}, however cold the night is
            the charcoal burners pay their rent to something that lives under {place}
            whoever sleeps at {place} wakes up with moss on the wrong side of the boots
        sight:
            A twig breaks, and then nobody moves.
            The light comes down green.
            A fox looks at you as if you owed it something.
            Mushrooms have grown in a perfect line to the door.
            Fog hangs between the trunks.
            Somewhere a woodpecker stops.
            It smells of rain and pine resin.
            Acorns drop on the roof like slow footsteps.
            The path behind you looks different from this side.
        """;

    public const string Ruins = """
        town: {town front}{town back}
        town front: Vel, Cor, Tarn, Mar, Old Sar, Ser, Hal, Dun, Aster, Kel, Bel, Or
        town back: gate, moor, hold, watch, rest, haven, barrow, cross
        place front: Broken, Buried, Nameless, Fallen, Roofless, Sunken, Last, Blind, Hundred-Step, Forgotten
        place back: Tower, Library, Arch, Temple, Throne Room, Cistern, Gallery, Gatehouse, Observatory, Vault
        surname front: Stone, Grave, Dust, Vault, Pillar, Lan, Cold, Mar, Arch, Wall
        surname back: well, ward, hand, wright, mark, bridge, stead, key
        foe: tomb robbers, masked pilgrims, relic hunters, coin forgers, restless bones, cellar goblins
        beast: headless statue, marble hound, pale serpent, vault keeper, winged stone lion, giant cellar rat
        disaster: the fall of the tower, the second collapse, the plague year, the night when the statues walked
        work: digging for old coins, selling carved stones, copying inscriptions, guiding pilgrims, herding goats
        goods: old coins, carved stones, lamp oil, goat cheese, copied maps, coloured glass
        herb: wall rue, grave mint, dust lily, pillar ivy, bonewort, sleeping poppy
        stuff: king's bronze, white marble, tomb silver, cracked jade, black glass, old iron
        land: the ruins, the fallen city, the old capital, the lower halls
        omen: the old bells ring by themselves, dust rises in the halls, the carved faces seem to turn
        origin:
            {Name} was named after a king whose grave {his} parents had just emptied.
            {Name} grew up in {town}, where children play hide and seek, and once in a while one wins for good.
            {Name} sold tickets to {place} as a child, although it belonged to nobody.
            {Name}'s family has lived in the same ruined bathhouse for six generations, and still argues about the roof.
            {Name} grew up in {town}, a village built from the stones of a palace nobody remembers.
            {Name}'s parents lived by {work}, and {he} learned to count with coins no shop would take.
            {Name} was born in {town}, where every cellar leads to an older cellar.
            {Name} spent {his} childhood around {place}, which {his} mother had forbidden in strong words.
            {Name} comes from a family of watchmen who still guard {place}, though they no longer know why.
        trial:
            Put your foot only where the dust is undisturbed.
            Answer the voice behind the wall, and do not correct its grammar.
            Squeeze past the fallen column while the {foe} change their guard.
            Hold your breath through the hall of sleeping bats.
            Cross the hall whose floor gives way under every third step.
            Read the inscription above the gate, and say it without a mistake.
            Slip past the {foe} on the broken stairs.
            Crawl through the flooded passage before the lamp goes out.
            Turn the three stone rings until the kings face each other.
            Wait until the statue looks the other way, then walk on quickly.
            Climb the outside of {place3}, since its stairs are gone.
        secret:
            the stairs at {place} have one step more on the way down
            somebody still pays the wages of the dead guards of {town}
            the great mosaic at {place} shows people who have not been born yet
            there is a second city below this one, with its lamps still burning
            one of the kings at {place} has changed his expression since last year
            {foe} dig at {place} every night and fill in the hole every morning
            the founder of {town} is not in the grave that bears his name
            a door in {place} opens only for people who have lost something
        sight:
            Something small runs along the wall and stops when you do.
            The floor is warm, and it should not be.
            A lizard has taken the throne.
            Rain drips through the roof into a bowl that somebody has emptied.
            Dust turns in the light.
            A stone falls somewhere, and then its echo.
            Ivy has covered the names on the wall.
            The carved faces have lost their noses but not their tempers.
            The wind plays one low note in an empty window.
        """;

    public const string Sea = """
        town: {town front}{town back}
        town front: Gull, Salt, Anchor, Tide, Pearl, Herring, Storm, Cockle, Grey, Lantern, Seal, Kelp
        town back: haven, wick, mouth, ness, sound, quay, sands, point
        place front: Drowned, Singing, Wrecker's, Shifting, Salt-White, Smuggler's, Mermaid's, Lonely, Black, Leeward
        place back: Lighthouse, Reef, Cove, Bell, Sandbank, Sea Cave, Pier, Chapel, Wreck, Island
        surname front: Salt, Gull, Storm, Marl, Pike, Harbour, Whit, Rudder, Tide, Cole
        surname back: by, son, man, den, wick, water, worth, ness
        foe: pirates, wreckers, press gangs, drowned sailors, smugglers, net cutters
        beast: white shark, many-armed kraken, barnacled whale, sea serpent, giant crab, ghostly seal
        disaster: the great wave, the loss of the herring fleet, the winter storm, the year without wind
        work: mending nets, diving for pearls, salting herring, piloting ships, building boats, boiling salt
        goods: salted herring, pearls, sailcloth, whale oil, rope, sea salt, foreign spices
        herb: sea holly, tide fennel, mermaid's lace, red kelp, salt thyme, gull's foot
        stuff: whalebone, driftwood, drowned silver, black coral, anchor iron, mother-of-pearl
        land: the sea, the open sea, the outer islands, the northern waters
        omen: the tide stays out too long, the gulls fly inland, the fog bell rings by itself, the water glows
        origin:
            {Name} grew up in {town} with six brothers, one boat and a strict order of who may be seasick.
            {Name}'s mother sailed from {town} and wrote from every harbour, so {he} reads maps like letters.
            {Name} was born at high tide in {town}, which there means luck, or wet feet.
            {Name} sold bait at {place} until {he} had heard enough about the fish that got away.
            {Name} was born on a fishing boat off {town}, and has never slept well in a bed that does not move.
            {Name} grew up in {town}, where people live by {work} and blame the moon for everything.
            {Name} washed ashore near {town} in a barrel, which {he} says was a very good barrel.
            {Name}'s family kept the light at {place}, and {he} could trim a lamp before {he} could read.
            {Name} spent {his} childhood on the quay of {town}, learning bad words in eleven languages.
        trial:
            Bail faster than the boat leaks.
            Bargain with the {foe}, who want the anchor and will settle for the cook.
            Follow the seals through the fog, since they know the way to breakfast.
            Hold on to the mast, and let the third wave pass.
            Row through the breakers in front of {place3}.
            Outrun the {foe} before the wind drops.
            Wait for the lowest tide, then cross the sands on foot.
            Steer between the rocks by the sound of the bell.
            Hide among the herring barrels while {foe} search the ship.
            Dive to the wreck on a single breath.
            Sit out the storm in the lee of the island.
        secret:
            an island near {town} moves at night, and is ashamed when it is seen
            a diver at {place} found a door on the bottom of the sea, and a doormat
            the oldest fisherman of {town} throws one fish back each day, to somebody who says thank you
            a ship without a crew ties up at {place} every autumn
            the bell under the water near {town} rings before somebody drowns
            {foe} bury nothing at {place}; they dig something up and feed it
            the harbour master of {town} has not left any footprints since the great storm
            the fish at {place} are fat because they know when the nets are coming
        sight:
            The water is so still that nobody wants to speak first.
            Somebody has hung out a shirt to dry, and it is waving.
            A bell rings under the pier.
            The horizon has a ship on it, and then it does not.
            Ropes creak in the dark.
            The tide is turning.
            It smells of tar and herring.
            A gull watches your pockets.
            Far out, a lamp goes up and down with the waves.
        """;

    public const string Desert = """
        town: {town front}{town back}
        town front: Sah, Tam, Ash, Kaf, Dar, Zel, Ham, Qas, Ir, Mer, Yas, Nur
        town back: ira, abad, oun, arra, issa, el Wadi, umar, adin
        place front: Burning, Glass, Buried, Seven-Palm, Thirsty, Red, Moonlit, Caravan, Bleached, Wandering
        place back: Well, Dune, Tomb, Oasis, Pillar, Canyon, Watchtower, Salt Flat, Gate, Market
        surname front: al-Sah, al-Tam, al-Dar, ibn Kaf, al-Zel, al-Ham, al-Qas, al-Mer, al-Yas, al-Nur
        surname back: ira, oun, arra, issa, umar, adin
        foe: raiders, horse thieves, tomb guards, dust ghosts, salt robbers, false guides
        beast: sand worm, glass scorpion, two-headed jackal, desert lion, horned viper, bone vulture
        disaster: the three-year drought, the red sandstorm, the poisoning of the wells, the summer without nights
        work: leading camels, cutting salt, digging wells, weaving carpets, reading stars for travellers
        goods: salt, dates, carpets, saffron, camel leather, blue glass, incense
        herb: camel thorn, desert rose, star aloe, bitter cactus, sand lily, widow's sage
        stuff: sun-bleached bone, star iron, red copper, desert glass, gilded cedar, black obsidian
        land: the desert, the deep sands, the red dunes, the empty quarter
        omen: the dunes begin to hum, the wells taste of iron, the sky turns red at noon, the camels refuse to rise
        origin:
            {Name} grew up in {town} with eleven cousins and one good hat, which they wore in turns.
            {Name}'s father sold shade in {town}, by the hour, and was known as an honest man.
            {Name} saw {his} first river at twenty, and asked who had left it running.
            {Name} learned to walk on sand, and still leaves hardly any tracks.
            {Name} was born on the caravan road to {town}, between one well and the next.
            {Name} grew up in {town}, where people live by {work} and water is counted in cups.
            {Name}'s grandmother knew every well from {town} to {place}, and made {him} learn them as a song.
            {Name} was left with the camels at {town} as a baby, and the camels complained less than the people.
            {Name} spent {his} childhood near {place}, where rain is a story that old people tell.
        trial:
            Find the mark of the well diggers before your shadow is gone.
            Ride through the canyon faster than the {foe} can throw stones.
            Share your bread with the hermit, who then remembers another way.
            Dig where the beetles dig, and drink slowly.
            Cross the salt flat between midnight and dawn.
            Reach the next well before the {foe} do.
            Sit out the sandstorm behind a kneeling camel.
            Follow the line of cairns that the wind has not yet taken.
            Leave the easy path when the dunes begin to hum.
            Buy water from {foe} without paying too much for it.
            Walk by the stars until {place3} stands against the sky.
        secret:
            a merchant in {town} sells bottled rain, and it still thunders inside
            the tracks at {place} lead in both directions, and they are yours
            the moon over {place} is a little late, and always has been
            the well at {place} is deep because something digs from the other end
            a whole caravan sits at {place}, upright and dry, still waiting for its guide
            {foe} leave a full waterskin at {place} every new moon, and it is always empty by morning
            the sand around {town} was a sea once, and it remembers
            anybody who counts the pillars of {place} twice gets two different numbers
        sight:
            The wind has written something in the sand and now rubs it out.
            A bell goes by in the dark, at the height of a camel.
            The tea is poured from very high up, and nothing is spilled.
            Far away the air pretends to be water.
            The heat makes the road tremble.
            Sand runs over the step like water.
            A camel groans about nothing in particular.
            It smells of dust and cardamom.
            The shade is taken by three cats.
        """;

    public const string Mountains = """
        town: {town front}{town back}
        town front: High, Eagle, Snow, Stone, Goat, Cold, Iron, Cloud, Frost, Bell, Grim, Larch
        town back: fell, crag, stead, thorp, pass, scar, garth, tarn
        place front: Frozen, Eagle's, Split, Giant's, Thundering, Upper, Blind, Windy, Snowbound, Howling
        place back: Pass, Mine, Peak, Glacier, Hermitage, Ledge, Bridge, Cairn, Waterfall, Beacon
        surname front: Stone, Iron, Frost, Hammer, Crag, Goat, High, Grey, Bell, Rams
        surname back: fell, helm, den, foot, rigg, gard, horn, thwaite
        foe: rock trolls, toll bandits, cave goblins, mine ghosts, sheep thieves, deserters
        beast: ice troll, white bear, three-horned ram, cave wyrm, thunder eagle, old snow wolf
        disaster: the avalanche, the collapse of the mine, the winter of two years, the thaw that took the bridges
        work: herding goats, mining tin, carving pipes, guiding travellers over the pass, making cheese
        goods: tin, goat cheese, wool, rock crystal, carved pipes, copper kettles
        herb: snow gentian, goat's bane, rock saffron, ice moss, eagle's beard, silver thistle
        stuff: mountain iron, ram's horn, rock crystal, glacier silver, old larch, grey steel
        land: the mountains, the high country, the land above the trees, the northern peaks
        omen: the snow slides without a sound, the goats come down early, the peak smokes, the echo answers too late
        origin:
            {Name} grew up in {town}, where the post comes twice a year and is read out to everybody.
            {Name}'s parents kept the hut at {place}, and {he} can still make soup for forty out of nothing.
            {Name} lost {his} first tooth, {his} first boot and {his} first bet on the way up to {place}.
            {Name} comes from a long line of miners, and has been looking for daylight ever since.
            {Name} grew up in {town}, where people live by {work} and greet each other by shouting.
            {Name} was born in {town} during {disaster}, and {his} mother called {him} the only good news of the year.
            {Name} learned to walk on a slope, and flat ground still makes {him} suspicious.
            {Name} is from {town}, four days above the last tree.
            {Name} herded goats below {place} as a child, and was outwitted by most of them.
        trial:
            Cut steps into the ice, and do not count how many are left.
            Crawl along the ledge while the eagles make up their minds.
            Trade your gloves to the {foe} for the use of their stairs.
            Slide down the scree on your shield, or on something else that you can spare.
            Cross the rope bridge while it still has ropes.
            Climb to the ledge where the {foe} cannot follow.
            Get over the glacier before the noon sun softens it.
            Dig through the snow that has buried the road.
            Pass the {foe} without waking the echo.
            Find shelter below {place3} before the storm arrives.
            Follow the old mine through to the other side of the ridge.
        secret:
            a bell rings inside the mountain above {town} whenever somebody lies
            the snowman at {place} is older than the village, and looks down a different path each year
            there is a village below the ice at {place}, and its lamps are lit
            the echo at {place} sometimes answers with a name you did not call
            the miners of {town} stopped digging because something knocked back
            {foe} keep off {place}, where the snow melts in the shape of a sleeper
            a fire burns at {place} on the longest night, and nobody has ever lit it
            one of the peaks above {town} was not there in our grandparents' time
        sight:
            The stars are so near that people lower their voices.
            A stone comes down, thinks about it, and comes down further.
            Icicles point at the one chair that is free.
            Your own footprints are the only ones, apart from one.
            Snow creaks on the roof.
            A goat bell rings far below.
            Clouds pass under the bridge.
            It smells of wood smoke and wet wool.
            The wind tries the door, and then the window.
        """;

    public const string City = """
        town: {town front} {town back}
        town front: Candle, Copper, Tanner's, Lower, Upper, Fish, Bell, Weaver's, Crooked, Lantern, Saint Orr's, Goose
        town back: Gate, Row, Hill, Market, Steps, Yard, Court
        place front: Red, Upside-Down, Midnight, Old, Glass, Painted, Silver, Singing, Patient, Left-Handed
        place back: Theatre, Clock Tower, Bathhouse, Counting House, Tavern, Canal Lock, Guildhall, Printing Shop
        place back: Bridge
        surname front: Pen, Copper, Candle, Tal, Black, Merri, Feather, Fair, Gold, Lock
        surname back: smith, worth, low, wick, man, weather, ridge, ton
        foe: pickpockets, hired blades, corrupt guards, forgers, debt collectors, chimney thieves
        beast: sewer crocodile, clockwork hound, rat king, chimney ghost, runaway circus bear, iron goose
        disaster: the bread riots, the night of the burning theatre, the great fog, the bankruptcy of the guild
        work: printing pamphlets, repairing clocks, carrying messages, baking bread, lighting street lamps
        goods: lace, clock springs, candles, printed ballads, sugared almonds, second-hand boots
        herb: gutter mint, chimney moss, widow's tea, canal cress, black basil, lamplighter's weed
        stuff: guild silver, blue steel, polished brass, chimney iron, ivory, melted coins
        land: the city, the old quarter, the streets below the castle, the canal side
        omen: all the clocks stop at four, the pigeons leave the square, the canal runs backwards, the lamps burn blue
        origin:
            {Name} grew up in {town}, five floors up, and knows the city mainly by its hats.
            {Name} ran errands in {town} for a man who did not exist, and was paid on time.
            {Name}'s grandmother has sold chestnuts in front of {place} for fifty years, and knows everything.
            {Name} was born in a cab between {town} and {place}, and the driver still wants the fare.
            {Name} grew up in {town}, above a shop and below a family of very loud dancers.
            {Name} was left on the steps of {place} with a note that asked for a receipt.
            {Name} comes from {town}, where people live by {work} and by minding each other's business.
            {Name} learned to read from the posters on {place}, and to run from the people who put them up.
            {Name}'s parents lived by {work}, and hoped that {he} would do something quieter.
        trial:
            Stand in the queue, and let nobody see that you do not know what it is for.
            Swap coats with a waiter, and leave by the kitchen.
            Pay the {foe} with their own money.
            Ring every bell in the house, and slip in with the confusion.
            Cross the square without being seen by the {foe}.
            Talk your way past the porter of {place3}.
            Take the roofs, since {foe} are watching the street.
            Find the right door in a street where all of them are green.
            Win a game of cards against a man who owns the deck.
            Follow the canal through the tunnel under the hill.
            Lose the {foe} in the crowd on market day.
        secret:
            one of the statues on {place} changes hands with another one at night
            the mayor of {town} has been a very good actor since spring
            there is a street near {place} that can be found only by people who are late
            the thirteenth stroke of the clock at {place} is meant for somebody
            {place} has one more window outside than it has inside
            the richest beggar in {town} owns the street he sits on
            {foe} pay their dues at {place}, and get a receipt
            somebody in {town} writes tomorrow's gossip and sells it tonight
        sight:
            A cat crosses the street as if it had paid for it.
            Somebody upstairs drops one shoe, and the whole house waits.
            The lamplighter nods and leaves one lamp dark.
            Posters cover the wall, and under them other posters, and under them perhaps a wall.
            A shutter closes across the street.
            Rain runs down the gutter and takes a hat along.
            Somebody is practising the violin, and ought to.
            It smells of bread and wet stone.
            A clock strikes, and another one disagrees.
        """;
}
